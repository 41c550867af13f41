// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Lock, RefreshCw, ScrollText } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Link } from "wouter";
import { useCaller } from "../api/caller";
import { formatCount, formatDateTime } from "../lib/format";
import { Button } from "../ui/Button";
import { Segmented, type Option } from "../ui/fields";
import { FilterField } from "../ui/FilterField";
import { Badge, Card, NavTabs, Table, type Tone } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { EmptyState, QueryView } from "../ui/states";
import { LINES_MAX, matches, readAccountAudit, readNodeAudit, type AuditKind, type AuditLine } from "./audit";
import { routes } from "./routes";

type Source = "nodes" | "accounts";

const TABS = [
  { href: routes.audit, label: "Nodes" },
  { href: routes.accountAudit, label: "Accounts" },
];

const KINDS: readonly Option<AuditKind>[] = [
  { value: "all", label: "All" },
  { value: "order", label: "Operations" },
  { value: "command", label: "Commands" },
  { value: "login", label: "Logins" },
];

const RESULT_TONES: Partial<Record<string, Tone>> = {
  done: "success",
  begun: "info",
  denied: "danger",
  failed: "danger",
};

const TEXTS = {
  nodes: {
    title: "Audit log of the nodes",
    description: `The latest ${LINES_MAX} administrative actions and denials. A node forgets its lines when it restarts; its audit file keeps them.`,
    origin: "Node",
  },
  accounts: {
    title: "Audit log of the accounts",
    description: `The latest ${LINES_MAX} changes of databases, teams and keys. They are replicated, and kept for up to 90 days.`,
    origin: "Owner",
  },
};

function Lines({ lines, source }: { lines: AuditLine[]; source: Source }): ReactNode {
  return (
    <Table label={TEXTS[source].title}>
      <thead>
        <tr>
          <th className="wide-only">Time</th>
          <th>Action</th>
          <th>Result</th>
          <th>Who</th>
          <th>From</th>
          <th>{TEXTS[source].origin}</th>
        </tr>
      </thead>
      <tbody>
        {lines.map((line, index) => (
          <tr key={index}>
            <td className="cluster-audit-time muted wide-only">{formatDateTime(line.time_millis)}</td>
            <td className="cluster-audit-action wrap">
              <bdi>{line.what}</bdi> {line.more > 0 && <Badge>{formatCount(line.more)} more</Badge>}
              {line.database && <p className="muted small">in {line.database}</p>}
              <p className="cluster-narrow-only muted small">{formatDateTime(line.time_millis)}</p>
            </td>
            <td>
              <Badge tone={RESULT_TONES[line.result] ?? "warning"}>{line.result}</Badge>
              {line.reason && <p className="cluster-problem muted small">{line.reason}</p>}
            </td>
            <td>
              <bdi>{line.who || "–"}</bdi>
            </td>
            <td className="mono">{line.from}</td>
            <td>{line.origin}</td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

/** It is refreshed on request only, so that no row moves while it is being read. */
function Log({ source }: { source: Source }): ReactNode {
  const [kind, setKind] = useState<AuditKind>("all");
  const [filter, setFilter] = useState("");
  const query = useQuery({
    queryKey: ["cluster", "audit", source, kind],
    queryFn: ({ signal }) => (source === "nodes" ? readNodeAudit(kind, signal) : readAccountAudit(signal)),
  });
  const lines = query.data?.lines.filter((line) => matches(line, filter)) ?? [];
  const refresh = (
    <Button icon={RefreshCw} isPending={query.isFetching} onPress={() => void query.refetch()}>
      Refresh
    </Button>
  );
  return (
    <>
      <MissingNodes nodes={query.data?.missing_nodes ?? []}>Their lines are missing.</MissingNodes>
      <Card title={TEXTS[source].title} description={TEXTS[source].description} isFlush>
        <div className="cluster-toolbar row">
          <FilterField
            label="Filter lines"
            placeholder="Filter by action, user or address"
            value={filter}
            onChange={setFilter}
          />
          {source === "nodes" && <Segmented label="Kind" options={KINDS} value={kind} onChange={setKind} />}
          {refresh}
        </div>
        <QueryView query={query} what="the audit log">
          {(log) =>
            lines.length > 0 ? (
              <div className="cluster-audit">
                <Lines lines={lines} source={source} />
              </div>
            ) : (
              <EmptyState icon={ScrollText} title={log.lines.length === 0 ? "Nothing recorded yet" : "No line matches"}>
                {log.lines.length === 0 ? "Refresh after the next action." : "Shorten the filter, or refresh."}
              </EmptyState>
            )
          }
        </QueryView>
      </Card>
    </>
  );
}

export function AuditView({ source }: { source: Source }): ReactNode {
  // Every role of an operator but admin is read-only.
  const isDenied = useCaller().read_only && source === "nodes";
  return (
    <>
      <NavTabs label="Audit logs" tabs={TABS} variant="pills" />
      {isDenied ? (
        <Card>
          <EmptyState
            icon={Lock}
            title="This log needs the role admin"
            action={<Link href={routes.accountAudit}>Show the changes of accounts</Link>}
          >
            It names the users and addresses of all tenants. Sign in with an admin’s token to read it.
          </EmptyState>
        </Card>
      ) : (
        <Log key={source} source={source} />
      )}
    </>
  );
}
