// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Database as DatabaseIcon, MapPin, Moon, RefreshCw, Zap } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { Database } from "../api/database";
import { api } from "../api/http";
import { survivalsQuery, type Survival } from "../api/survival";
import { formatBytes, formatDateTime } from "../lib/format";
import { paths } from "../lib/paths";
import { Button } from "../ui/Button";
import { Badge, Table } from "../ui/layout";
import { SurvivalBadge } from "../ui/SurvivalBadge";
import { planName } from "./options";

const READ_REGIONS_SHOWN = 3;
const date = new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });

export function ownerLabel(owner: string): string {
  return owner === "cluster:operators" ? "Operators" : owner;
}

function Regions({ database }: { database: Database }): ReactNode {
  const hidden = database.read_regions.slice(READ_REGIONS_SHOWN);
  return (
    <div className="row databases-badges">
      <Badge tone="accent" icon={MapPin}>
        <span className="visually-hidden">Home: </span>
        {database.home_region}
      </Badge>
      {database.read_regions.slice(0, READ_REGIONS_SHOWN).map((region) => (
        <Badge key={region}>{region}</Badge>
      ))}
      {hidden.length > 0 && (
        <span className="muted small" title={hidden.join(", ")}>
          and {hidden.length} more
        </span>
      )}
    </div>
  );
}

function State({ database, survival }: { database: Database; survival?: Survival }): ReactNode {
  const { asleep, modifying_state: pending } = database;
  return (
    <div className="row databases-badges">
      {asleep === undefined ? (
        <span title="This node has no replica of it, and does not know whether it sleeps.">
          <Badge>On other nodes</Badge>
        </span>
      ) : (
        <span title={asleep ? "It has left this node’s memory. The next command wakes it." : undefined}>
          <Badge tone={asleep ? "neutral" : "success"} icon={asleep ? Moon : Zap}>
            {asleep ? "Asleep" : "Awake"}
          </Badge>
        </span>
      )}
      <SurvivalBadge survival={survival} />
      {pending && (
        <Badge tone="warning" icon={RefreshCw}>
          {pending}
        </Badge>
      )}
    </div>
  );
}

/** If the serving node has no replica, the statistics ask one that has. */
function MemoryUsed({ database: { database_id: id, memory_used_bytes: own } }: { database: Database }): ReactNode {
  const { data } = useQuery({
    queryKey: ["database", id, "memory"],
    queryFn: ({ signal }) => api<{ current_storage?: number }>(`/redis/stats/${encodeURIComponent(id)}`, { signal }),
    enabled: own === undefined,
  });
  const bytes = own ?? data?.current_storage;
  return bytes === undefined ? "–" : formatBytes(bytes);
}

interface DatabaseTableProps {
  databases: readonly Database[];
  /** Adds a column of owners, each of which can be pressed. */
  onOwner?: (owner: string) => void;
}

export function DatabaseTable({ databases, onOwner }: DatabaseTableProps): ReactNode {
  const query = useQuery(survivalsQuery(databases.map((database) => database.database_id)));
  const survivals = query.isSuccess ? query.data : undefined;
  return (
    <Table label="Databases">
      <thead>
        <tr>
          <th>Name</th>
          <th>State</th>
          <th className="wide-only">Regions</th>
          <th className="wide-only">Memory</th>
          <th className="wide-only">Plan</th>
          {onOwner && <th className="wide-only">Owner</th>}
          <th className="wide-only number">Created</th>
        </tr>
      </thead>
      <tbody>
        {databases.map((database) => (
          <tr key={database.database_id}>
            <th scope="row">
              <Link className="databases-name" href={paths.database(database.database_id)}>
                <DatabaseIcon aria-hidden className="wide-only" />
                <span>
                  <bdi className="wrap">{database.database_name}</bdi>
                  <span className="muted small wrap">
                    {database.configured ? "From the configuration" : database.name}
                  </span>
                </span>
              </Link>
              <div className="databases-narrow-only">
                <Regions database={database} />
              </div>
            </th>
            <td>
              <State database={database} survival={survivals?.get(database.database_id)} />
            </td>
            <td className="wide-only">
              <Regions database={database} />
            </td>
            <td className="wide-only">
              <MemoryUsed database={database} />
              <div className="muted small">of {formatBytes(database.db_memory_threshold)}</div>
            </td>
            <td className="wide-only">
              {planName(database.plan) || "No plan"}
              {database.dedicated && <div className="muted small">Dedicated</div>}
            </td>
            {onOwner && (
              <td className="wide-only databases-owner">
                {!database.customer_id && <span className="muted">–</span>}
                {database.customer_id && (
                  <Button
                    variant="quiet"
                    size="sm"
                    aria-label={`Show only the databases of ${ownerLabel(database.customer_id)}`}
                    onPress={() => onOwner(database.customer_id)}
                  >
                    <span className="truncate">{ownerLabel(database.customer_id)}</span>
                  </Button>
                )}
              </td>
            )}
            <td className="wide-only number muted">
              {database.creation_time <= 0 && "–"}
              {database.creation_time > 0 && (
                <span title={formatDateTime(database.creation_time * 1000)}>
                  {date.format(database.creation_time * 1000)}
                </span>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
