// SPDX-License-Identifier: Apache-2.0
import type { LucideIcon } from "lucide-react";
import { useEffect, useRef, type ReactNode } from "react";
import { Link, useLocation } from "wouter";

export type Tone = "neutral" | "accent" | "success" | "warning" | "danger" | "info" | "pink";

interface HeadingProps {
  title?: ReactNode;
  description?: ReactNode;
  actions?: ReactNode;
}

export function PageHeader({ title, description, actions }: HeadingProps): ReactNode {
  return (
    <div className="heading">
      <div>
        <h1>{title}</h1>
        {description && <p className="muted">{description}</p>}
      </div>
      {actions && <div className="row">{actions}</div>}
    </div>
  );
}

interface CardProps extends HeadingProps {
  /** Without padding, for a table. */
  isFlush?: boolean;
  children: ReactNode;
}

export function Card({ title, description, actions, isFlush, children }: CardProps): ReactNode {
  return (
    <section className="card">
      {title && (
        <div className="card-header heading">
          <div>
            <h2 className="wrap">{title}</h2>
            {description && <p className="muted">{description}</p>}
          </div>
          {actions && <div className="row">{actions}</div>}
        </div>
      )}
      <div className={isFlush ? "card-flush" : "card-body stack"}>{children}</div>
    </section>
  );
}

/** A row of {@link Stat}s. */
export function Stats({ children }: { children: ReactNode }): ReactNode {
  return <dl className="grid stats">{children}</dl>;
}

export function Stat({ label, value, detail }: { label: string; value: ReactNode; detail?: ReactNode }): ReactNode {
  return (
    <div className="card stat">
      <dt>{label}</dt>
      <dd className="stat-value">{value}</dd>
      {detail && <dd className="muted small">{detail}</dd>}
    </div>
  );
}

export function Badge(props: { tone?: Tone; icon?: LucideIcon; children: ReactNode }): ReactNode {
  const { tone = "neutral", icon: Icon, children } = props;
  return (
    <span className={`badge tone-${tone}`}>
      {Icon && <Icon aria-hidden />}
      {children}
    </span>
  );
}

/** Takes a `thead` and a `tbody`, and scrolls sideways. Cells may have the classes `number` and `wide-only`. */
export function Table({ label, children }: { label: string; children: ReactNode }): ReactNode {
  return (
    <div className="table-scroll" role="group" aria-label={label} tabIndex={0}>
      <table className="table" aria-label={label}>
        {children}
      </table>
    </div>
  );
}

export interface Tab {
  href: string;
  /** Where the link leads from another tab, if not to `href`. */
  resumeAt?: string;
  label: string;
  icon?: LucideIcon;
}

/** Links to views. The current one is the longest that is a prefix of the address. */
export function NavTabs(props: { label: string; tabs: readonly Tab[]; variant?: "underline" | "pills" }): ReactNode {
  const { label, tabs, variant = "underline" } = props;
  const [location] = useLocation();
  const current = tabs
    .filter(({ href }) => `${location}/`.startsWith(`${href}/`))
    .sort((a, b) => b.href.length - a.href.length)[0];
  const nav = useRef<HTMLElement>(null);
  // On a narrow screen the row scrolls.
  useEffect(() => {
    const row = nav.current;
    const link = row?.querySelector("[aria-current]");
    if (row && link) {
      row.scrollLeft += link.getBoundingClientRect().right - row.getBoundingClientRect().right + row.clientWidth / 3;
    }
  }, [current?.href]);
  return (
    <nav ref={nav} className={`tabs ${variant}`} aria-label={label}>
      {tabs.map((tab) => (
        <Link
          key={tab.href}
          href={tab === current ? tab.href : (tab.resumeAt ?? tab.href)}
          aria-current={tab === current ? "page" : undefined}
        >
          {tab.icon && <tab.icon aria-hidden className="wide-only" />}
          {tab.label}
        </Link>
      ))}
    </nav>
  );
}
