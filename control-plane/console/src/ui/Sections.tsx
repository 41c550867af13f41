// SPDX-License-Identifier: Apache-2.0
import type { ComponentType, ReactNode } from "react";
import { Redirect, useLocation } from "wouter";
import { NavTabs, type Tab } from "./layout";

interface SectionsProps {
  label: string;
  /** A section's address is this one and its name. */
  base: string;
  /** The section to which any other address below `base` leads. */
  initial: string;
  sections: readonly (Omit<Tab, "href"> & { name: string; component: ComponentType })[];
  children: (tabs: ReactNode, content: ReactNode) => ReactNode;
}

/** The sections of a view, of which the address selects one. */
export function Sections({ label, base, initial, sections, children }: SectionsProps): ReactNode {
  const [location] = useLocation();
  const tabs = sections.map((section) => ({ ...section, href: `${base}/${section.name}` }));
  const current = tabs.find(({ href }) => href === location);
  if (current === undefined) {
    return location.startsWith(base) && <Redirect to={`${base}/${initial}`} replace />;
  }
  return children(<NavTabs label={label} tabs={tabs} variant="pills" />, <current.component key={current.href} />);
}
