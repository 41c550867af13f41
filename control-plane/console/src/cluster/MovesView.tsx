// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { ArrowRightLeft } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { api } from "../api/http";
import type { Survive } from "../api/survival";
import { formatCount } from "../lib/format";
import { paths } from "../lib/paths";
import { Badge, Card, Table } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { EmptyState, messageOf, Notice, QueryView } from "../ui/states";
import { groupRoute, routes } from "./routes";
import { POLL_MILLIS } from "./useHistory";

interface Work {
  description: string;
  done: number;
  /** 0 while it is unknown. */
  total: number;
}

interface Move extends Work {
  source: string;
  target: string;
  automatic: boolean;
  cancelled: boolean;
  step: string;
}

interface Placement {
  home: string;
  read_regions: string[];
  dedicated: boolean;
  survive: Survive;
}

interface PendingPlacement {
  database_id: string;
  database: string;
  label: string;
  state: string;
  from: Placement;
  to: Placement;
}

/** The result of `GET /v2/cluster/moves`. */
interface Moves {
  move?: Move;
  change?: Work & { awaited: string[] };
  last?: { description: string; failure: string };
  placements: PendingPlacement[];
  placements_total: number;
  missing_nodes: string[];
}

function Progress({ work }: { work: Work }): ReactNode {
  const share = work.total === 0 ? 0 : work.done / work.total;
  return (
    <div className="row">
      <progress className="grow" aria-label={work.description} value={share} />
      <span className="muted small">{Math.floor(100 * share)}%</span>
    </div>
  );
}

function MoveCard({ move }: { move: Move }): ReactNode {
  const badges = (
    <>
      {move.cancelled && <Badge tone="warning">Cancelling</Badge>}
      <Badge>{move.automatic ? "Change of placement" : "Started by an operator"}</Badge>
    </>
  );
  return (
    <Card title="Move in progress" description={move.description} actions={badges}>
      <Progress work={move} />
      <p>
        From <Link href={groupRoute(move.source)}>{move.source}</Link> to{" "}
        <Link href={groupRoute(move.target)}>{move.target}</Link>.{" "}
        {move.step === "" ? (
          <>
            Waiting for the groups’ leaders. If this lasts, <Link href={routes.doctor}>run the doctor</Link>.
          </>
        ) : (
          messageOf(move.step)
        )}
      </p>
    </Card>
  );
}

function Regions({ placement }: { placement: Placement }): ReactNode {
  return (
    <div className="row">
      <Badge tone="accent">Home: {placement.home}</Badge>
      {placement.read_regions.map((region) => (
        <Badge key={region}>{region}</Badge>
      ))}
      <Badge tone="info">Survives a {placement.survive}</Badge>
      {placement.dedicated && <Badge tone="info">Dedicated</Badge>}
    </div>
  );
}

function Placements({ placements, total }: { placements: PendingPlacement[]; total: number }): ReactNode {
  const cut = total > placements.length ? ` These are ${placements.length} of ${formatCount(total)}.` : "";
  return (
    <Card title="Changes of placement" description={`The cluster carries them out one at a time.${cut}`} isFlush>
      <Table label="Changes of placement">
        <thead>
          <tr>
            <th>Database</th>
            <th>State</th>
            <th>From</th>
            <th>To</th>
          </tr>
        </thead>
        <tbody>
          {placements.map((placement) => (
            <tr key={placement.database_id} className="cluster-placement">
              <th scope="row">
                <Link href={paths.database(placement.database_id, "settings")}>{placement.label}</Link>
                <p className="muted small">{placement.database}</p>
              </th>
              <td>
                <Badge tone={placement.state === "queued" ? "neutral" : "warning"}>{placement.state}</Badge>
              </td>
              <td>
                <Regions placement={placement.from} />
              </td>
              <td>
                <Regions placement={placement.to} />
              </td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}

export function MovesView(): ReactNode {
  const query = useQuery({
    queryKey: ["cluster", "moves"],
    queryFn: ({ signal }) => api<Moves>("/cluster/moves", { signal }),
    refetchInterval: POLL_MILLIS,
  });
  return (
    <QueryView query={query} what="the moves">
      {({ move, change, last, placements, placements_total, missing_nodes }) => (
        <>
          <MissingNodes nodes={missing_nodes}>A change may have to wait for them.</MissingNodes>
          {move && <MoveCard move={move} />}
          {change && (
            <Card title="Change in progress" description={change.description}>
              <Progress work={change} />
              {change.awaited.map((line) => (
                <p key={line}>{messageOf(line)}</p>
              ))}
            </Card>
          )}
          {placements.length > 0 && <Placements placements={placements} total={placements_total} />}
          {!move && !change && placements.length === 0 && (
            <Card>
              <EmptyState icon={ArrowRightLeft} title="Nothing is moving">
                Change a database’s regions in its settings, or run <code>bin/meridian admin move-database</code>. Its
                progress appears here.
              </EmptyState>
            </Card>
          )}
          {last && (
            <Notice tone={last.failure === "" ? "success" : "warning"}>
              {last.failure === "" ? "Last completed" : "Last failed"}: {last.description}.{" "}
              {last.failure !== "" && messageOf(last.failure)}
            </Notice>
          )}
        </>
      )}
    </QueryView>
  );
}
