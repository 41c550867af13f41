// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { api } from "../api/http";
import { formatBytes, formatCount } from "../lib/format";
import { Badge, Card, Table } from "../ui/layout";
import { messageOf, Notice, QueryView } from "../ui/states";

/** Each request surveys all nodes. */
const POLL_MILLIS = 10_000;

const RESOURCES = [
  ["memory", "Memory"],
  ["working_set", "Working set"],
  ["disk", "Disk"],
  ["load", "Load"],
] as const;

type Resource = (typeof RESOURCES)[number][0];
type Shares = Record<Resource, number>;

/** The result of `GET /v2/cluster/capacity`. */
interface Capacity {
  rebalancing: boolean;
  nodes: { node: string; capacity: Shares; now: Shares; planned: Shares }[];
  steps: { description: string; reason: string }[];
  complete: boolean;
  in_progress?: string;
  waits_for?: string;
  failure?: string;
  pinned: string[];
}

function percent(now: number, planned: number): string {
  const from = Math.round(100 * now);
  const to = Math.round(100 * planned);
  return from === to ? `${from}%` : `${from}% → ${to}%`;
}

function amounts(resource: Resource, share: number, capacity: number): string {
  return resource === "load"
    ? `${formatCount(Math.round(share * capacity))} of ${formatCount(Math.round(capacity))} units`
    : `${formatBytes(Math.round(share * capacity))} of ${formatBytes(Math.round(capacity))}`;
}

function Plan({ capacity }: { capacity: Capacity }): ReactNode {
  const { rebalancing, steps, complete, in_progress, waits_for, failure, pinned } = capacity;
  const isFull =
    complete && capacity.nodes.some(({ planned }) => Math.max(planned.memory, planned.disk, planned.load) > 0.8);
  return (
    <Card
      title="Rebalancer"
      actions={<Badge tone={rebalancing ? "accent" : "neutral"}>{rebalancing ? "On" : "Off"}</Badge>}
    >
      {!rebalancing && (
        <p>
          Run <code>bin/meridian admin rebalance</code> to turn it on.
        </p>
      )}
      {in_progress !== undefined && <p>In progress: {in_progress}.</p>}
      {failure !== undefined && <Notice tone="warning">{messageOf(failure)}</Notice>}
      {steps.length > 0 && (
        <ol>
          {steps.map(({ description, reason }) => (
            <li key={description + reason}>
              {messageOf(description)} <span className="muted">Because {reason}.</span>
            </li>
          ))}
        </ol>
      )}
      {!complete && <p>More steps may follow.</p>}
      {waits_for !== undefined && <Notice tone="warning">It waits, because {waits_for}.</Notice>}
      {steps.length === 0 && waits_for === undefined && <p>No step would improve the balance.</p>}
      {isFull && <Notice tone="warning">A node stays above 80%. Add nodes, or use larger ones.</Notice>}
      {pinned.length > 0 && <p className="muted">Pinned: {pinned.join(", ")}.</p>}
    </Card>
  );
}

export function CapacityView(): ReactNode {
  const query = useQuery({
    queryKey: ["cluster", "capacity"],
    queryFn: ({ signal }) => api<Capacity>("/cluster/capacity", { signal }),
    refetchInterval: POLL_MILLIS,
  });
  return (
    <QueryView query={query} what="the capacity">
      {(capacity) => (
        <>
          <Card
            title="Utilization"
            description="Of the responding nodes: now, and after the planned steps. The working set includes values that can go to disk, so it may exceed 100%. A unit of load is one write, or several reads, per second."
            isFlush
          >
            <Table label="Utilization">
              <thead>
                <tr>
                  <th>Node</th>
                  {RESOURCES.map(([field, label]) => (
                    <th key={field} className="number">
                      {label}
                    </th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {capacity.nodes.map(({ node, capacity: limits, now, planned }) => (
                  <tr key={node}>
                    <th scope="row">{node}</th>
                    {RESOURCES.map(([field]) => (
                      <td key={field} className="number">
                        {percent(now[field], planned[field])}
                        <div className="muted small">{amounts(field, now[field], limits[field])}</div>
                      </td>
                    ))}
                  </tr>
                ))}
              </tbody>
            </Table>
          </Card>
          <Plan capacity={capacity} />
        </>
      )}
    </QueryView>
  );
}
