// SPDX-License-Identifier: Apache-2.0
import "./cluster.css";
import "./picture.css";
import { ArrowRightLeft, Gauge, Orbit, ScrollText, Stethoscope } from "lucide-react";
import type { ReactNode } from "react";
import { Route, Switch, useLocation, useRoute } from "wouter";
import { useTitle } from "../lib/useTitle";
import { NavTabs, PageHeader, type Tab } from "../ui/layout";
import { AuditView } from "./AuditView";
import { CapacityView } from "./CapacityView";
import { DoctorView } from "./DoctorView";
import { MovesView } from "./MovesView";
import { Overview } from "./Overview";
import { routes } from "./routes";

const TABS: readonly Tab[] = [
  { href: routes.overview, label: "Overview", icon: Orbit },
  { href: routes.doctor, label: "Doctor", icon: Stethoscope },
  { href: routes.capacity, label: "Capacity", icon: Gauge },
  { href: routes.moves, label: "Moves", icon: ArrowRightLeft },
  { href: routes.audit, label: "Audit log", icon: ScrollText },
];

export default function ClusterPage(): ReactNode {
  const [location] = useLocation();
  const [, group] = useRoute<{ "*": string }>(`${routes.groups}/*`);
  useTitle(`${TABS.findLast(({ href }) => location.startsWith(href))?.label ?? "Overview"} · Cluster`);
  return (
    <>
      <div className="cluster-header">
        <PageHeader title="Cluster" />
        <NavTabs label="Cluster" tabs={TABS} />
      </div>
      <Switch>
        <Route path={routes.doctor} component={DoctorView} />
        <Route path={routes.capacity} component={CapacityView} />
        <Route path={routes.moves} component={MovesView} />
        <Route path={routes.audit}>
          <AuditView source="nodes" />
        </Route>
        <Route path={routes.accountAudit}>
          <AuditView source="accounts" />
        </Route>
        <Route>
          <Overview groupId={group?.["*"]} />
        </Route>
      </Switch>
    </>
  );
}
