// SPDX-License-Identifier: Apache-2.0
import { CircleCheck, WifiOff } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatBytes, formatCompact, formatCount, formatDuration } from "../lib/format";
import { Badge, Card, Table } from "../ui/layout";
import { PageButtons } from "../ui/PageButtons";
import { Figure } from "./Figure";
import type { Edge } from "./status";

const TITLE = "Edge nodes";
const PAGE_SIZE = 20;

/** An edge probes every second. */
const SILENT_MILLIS = 5000;

/** The share of cacheable reads that needed no origin; undefined before the first. */
function hitRate({ hits = 0, stale_hits = 0, misses = 0 }: Edge): number | undefined {
  const reads = hits + stale_hits + misses;
  return reads === 0 ? undefined : (hits + stale_hits) / reads;
}

function Row({ edge }: { edge: Edge }): ReactNode {
  const isSilent = edge.silent_millis >= SILENT_MILLIS;
  return (
    <tr className={isSilent ? "cluster-outdated" : undefined}>
      <th scope="row">{edge.name}</th>
      <td>{edge.address}</td>
      <td>
        {isSilent ? (
          <Badge tone="warning" icon={WifiOff}>
            Silent for {formatDuration(edge.silent_millis)}
          </Badge>
        ) : (
          <Badge tone="success" icon={CircleCheck}>
            Connected
          </Badge>
        )}
      </td>
      <td className="wide-only">{edge.origins.join(", ")}</td>
      <Figure value={edge.connections} />
      <Figure value={hitRate(edge)} format={(rate) => `${(100 * rate).toFixed(1)} %`} />
      <Figure value={edge.hits} format={formatCompact} />
      <Figure value={edge.stale_hits} format={formatCompact} className="wide-only" />
      <Figure value={edge.pass_through} format={formatCompact} className="wide-only" />
      <Figure value={edge.cache_bytes} format={formatBytes} />
      <Figure value={edge.uptime_seconds} format={(seconds) => formatDuration(1000 * seconds)} className="wide-only" />
      <td className="wide-only">{edge.version}</td>
    </tr>
  );
}

export function EdgeTable({ edges }: { edges: readonly Edge[] }): ReactNode {
  const [wanted, setWanted] = useState(0);
  if (edges.length === 0) {
    return (
      <Card title={TITLE} isFlush>
        <p className="cluster-hint">
          None has contacted the cluster lately. To cache reads in a city without a region, run{" "}
          <code>bin/meridian edge --origin redis://HOST:PORT</code> there.
        </p>
      </Card>
    );
  }
  const lastPage = Math.ceil(edges.length / PAGE_SIZE) - 1;
  const page = Math.min(wanted, lastPage);
  const pager = lastPage > 0 && (
    <>
      <span className="muted small">
        Page {page + 1} of {formatCount(lastPage + 1)}
      </span>
      <PageButtons
        isFirst={page === 0}
        isLast={page === lastPage}
        onFirst={() => setWanted(0)}
        onPrevious={() => setWanted(page - 1)}
        onNext={() => setWanted(page + 1)}
        onLast={() => setWanted(lastPage)}
      />
    </>
  );
  return (
    <Card
      title={TITLE}
      description="Each edge reports its own name, version and figures, without a login. The figures count from its start."
      actions={pager}
      isFlush
    >
      <div className="cluster-edges">
        <Table label={TITLE}>
          <thead>
            <tr>
              <th>Edge</th>
              <th>Address</th>
              <th>State</th>
              <th className="wide-only">Origins</th>
              <th className="number">Clients</th>
              <th className="number">Hit rate</th>
              <th className="number">Hits</th>
              <th className="number wide-only">Stale hits</th>
              <th className="number wide-only">Passed on</th>
              <th className="number">Cache</th>
              <th className="number wide-only">Uptime</th>
              <th className="wide-only">Version</th>
            </tr>
          </thead>
          <tbody>
            {edges.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).map((edge) => (
              <Row key={`${edge.name} ${edge.address}`} edge={edge} />
            ))}
          </tbody>
        </Table>
      </div>
    </Card>
  );
}
