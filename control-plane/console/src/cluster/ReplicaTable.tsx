// SPDX-License-Identifier: Apache-2.0
import { Crown } from "lucide-react";
import type { ReactNode } from "react";
import { formatBytes } from "../lib/format";
import { Badge, Card, Table } from "../ui/layout";
import { Age } from "./Age";
import { Figure } from "./Figure";
import type { History, Sighting } from "./history";
import { formatStaleness } from "./regions";
import { lookOf, ROLE_LABELS, StateBadge } from "./states";
import { replicaOn, type ClusterNode, type Group, type Replica } from "./status";

function Role({ replica }: { replica?: Replica }): ReactNode {
  if (replica?.role === "leader") {
    return (
      <Badge tone="accent" icon={Crown}>
        Leader
      </Badge>
    );
  }
  return replica ? ROLE_LABELS[replica.role] : <span className="muted">No replica</span>;
}

interface RowProps {
  node: ClusterNode;
  region: string;
  group: Group;
  sighting?: Sighting;
}

function Row({ node, region, group, sighting }: RowProps): ReactNode {
  const replica = replicaOn(group, node.name);
  const figures = sighting?.replicas.get(group.id);
  const problem = replica?.problem ?? node.problem;
  return (
    <tr className={node.responds ? undefined : "cluster-outdated"}>
      <th scope="row" title={`Peer address ${node.peer}`}>
        {node.name} {node.leaving && <Badge tone="warning">Leaving</Badge>}
      </th>
      <td className="wide-only">{region}</td>
      <td>
        <Role replica={replica} />
      </td>
      <td>
        <StateBadge look={lookOf(node, replica)} />
        {!node.responds && (
          <span className="cluster-row-note small">
            {sighting ? (
              <>
                Figures are <Age since={sighting.epochMillis} /> old
              </>
            ) : (
              "No figures yet"
            )}
          </span>
        )}
        {problem && <p className="cluster-problem muted small">{problem}</p>}
      </td>
      <Figure value={figures?.staleness_millis} format={formatStaleness} />
      <Figure value={figures?.lag_entries} />
      <Figure value={figures?.applied_index} />
      <Figure value={figures?.term} format={String} />
      <Figure value={figures?.memory_bytes} format={formatBytes} className="wide-only" />
      <td className="wide-only">{sighting?.version ?? "–"}</td>
    </tr>
  );
}

/** What the picture shows, with the figures behind it. A silent node keeps those of its last answer. */
export function ReplicaTable({ history, group }: { history: History; group: Group }): ReactNode {
  const label = `Replicas of ${group.id}`;
  return (
    <Card
      title={label}
      description="Staleness bounds the age of a replica’s data. Lag counts the committed entries that it has yet to apply."
      isFlush
    >
      <div className="cluster-replicas">
        <Table label={label}>
          <thead>
            <tr>
              <th>Node</th>
              <th className="wide-only">Region</th>
              <th>Role</th>
              <th>State</th>
              <th className="number">Staleness</th>
              <th className="number">Lag</th>
              <th className="number">Applied index</th>
              <th className="number">Term</th>
              <th className="number wide-only">Memory</th>
              <th className="wide-only">Version</th>
            </tr>
          </thead>
          <tbody>
            {history.status.regions.flatMap((region) =>
              region.nodes.map((node) => (
                <Row
                  key={node.name}
                  node={node}
                  region={region.name}
                  group={group}
                  sighting={history.sightings.get(node.name)}
                />
              )),
            )}
          </tbody>
        </Table>
      </div>
    </Card>
  );
}
