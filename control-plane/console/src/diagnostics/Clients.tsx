// SPDX-License-Identifier: Apache-2.0
import { SearchX, Unplug, Users } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { api } from "../api/http";
import { formatBytes, formatCount, formatDuration, plural } from "../lib/format";
import { useDebounced } from "../lib/useDebounced";
import { IconButton } from "../ui/Button";
import { ConfirmDialog } from "../ui/dialogs";
import { FilterField } from "../ui/FilterField";
import { Badge, Card, Table } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { EmptyState } from "../ui/states";
import { toast } from "../ui/toast";
import { ListView } from "./parts";
import { isForbidden, usePolledList, useRoute, type Client, type ConnectedClients } from "./routes";
import { useSorting, type Column } from "./sorting";

const ROWS_MAX = 200;
const SEARCH_CHARS_MAX = 200;

/** The flags of CLIENT LIST. */
const STATES = [
  { flag: "b", label: "blocked", tone: "warning" },
  { flag: "x", label: "in MULTI", tone: "pink" },
  { flag: "P", label: "subscribed", tone: "info" },
  { flag: "O", label: "monitoring", tone: "accent" },
  { flag: "t", label: "tracking", tone: "neutral" },
] as const;

const nameOf = (client: Client): string => client.name || client.address;
const secondsText = (seconds: number): string => (seconds === 0 ? "0 s" : formatDuration(seconds * 1000));

const NUMBER = { className: "number wide-only", isDescendingFirst: true };
const COLUMNS: [Column<Client>, ...Column<Client>[]] = [
  { label: "Client", valueOf: nameOf },
  { label: "Node", valueOf: (client) => client.node },
  { label: "User", valueOf: (client) => client.user, className: "wide-only" },
  { label: "Last command", valueOf: (client) => client.last_command, className: "wide-only" },
  { label: "Age", valueOf: (client) => client.age_seconds, ...NUMBER },
  { label: "Idle", valueOf: (client) => client.idle_seconds, ...NUMBER },
  { label: "Buffers", valueOf: (client) => client.memory_bytes, ...NUMBER },
];

function Cells({ client }: { client: Client }): ReactNode {
  const details = [
    client.name && client.address,
    `${client.library} ${client.library_version}`.trim(),
    `id ${client.id}`,
  ];
  return (
    <>
      <th scope="row" className="diagnostics-fill">
        <div className="row">
          <span className="mono truncate">{nameOf(client)}</span>
          {STATES.filter(({ flag }) => client.flags.includes(flag)).map(({ label, tone }) => (
            <Badge key={label} tone={tone}>
              {label}
            </Badge>
          ))}
        </div>
        <div className="muted small truncate">{details.filter(Boolean).join(" · ")}</div>
      </th>
      <td className="mono">{client.node}</td>
      <td className="mono truncate diagnostics-name wide-only">{client.user}</td>
      <td className="mono wide-only">{client.last_command.replace("|", " ").toUpperCase()}</td>
      <td className="number wide-only">{secondsText(client.age_seconds)}</td>
      <td className="number wide-only">{secondsText(client.idle_seconds)}</td>
      <td className="number wide-only">{formatBytes(client.memory_bytes)}</td>
    </>
  );
}

function describeCount({ clients, total }: ConnectedClients): string {
  const shown = Math.min(clients.length, ROWS_MAX);
  const sortedAmong = clients.length < total ? `; only the oldest ${formatCount(clients.length)} are sorted` : "";
  return shown < total
    ? `${formatCount(shown)} of ${plural(total, "client")}${sortedAmong}. Filter to find others.`
    : plural(total, "client");
}

export function Clients(): ReactNode {
  const [filter, setFilter] = useState("");
  const search = useDebounced(filter.trim());
  const query = usePolledList<ConnectedClients>("clients", search);
  const path = useRoute("clients");
  const { canWriteData } = useCaller();
  const { headers, sorted } = useSorting(COLUMNS);
  const [victim, setVictim] = useState<Client>();

  async function kill(client: Client): Promise<void> {
    await api(`${path}/${client.id}`, { method: "DELETE" }).finally(() => void query.refetch());
    toast("Disconnected the client");
  }

  const empty = search ? (
    <EmptyState icon={SearchX} title="No client matches">
      Filter by part of a name, address, node, user, library, id or last command.
    </EmptyState>
  ) : (
    <EmptyState icon={Users} title="No clients are connected">
      The Connect tab shows how to connect one. REST clients are listed only while their connection is open.
    </EmptyState>
  );
  return (
    <>
      <MissingNodes nodes={query.data?.missing_nodes}>Their clients are not shown.</MissingNodes>
      <Card title="Clients" description="The connections to this database on all nodes." isFlush>
        {!isForbidden(query.error) && (
          <div className="row diagnostics-toolbar">
            <FilterField
              className="diagnostics-filter"
              label="Filter clients"
              placeholder="Name, address, node or user"
              maxLength={SEARCH_CHARS_MAX}
              value={filter}
              onChange={setFilter}
            />
            <span className="muted small diagnostics-count">{query.data && describeCount(query.data)}</span>
          </div>
        )}
        <ListView query={query} what="the clients">
          {({ clients }) =>
            clients.length === 0 ? (
              empty
            ) : (
              <Table label="Clients">
                <thead>
                  <tr>
                    {headers}
                    {canWriteData && (
                      <th>
                        <span className="visually-hidden">Actions</span>
                      </th>
                    )}
                  </tr>
                </thead>
                <tbody className="diagnostics-rows">
                  {sorted(clients)
                    .slice(0, ROWS_MAX)
                    .map((client) => (
                      <tr key={client.id}>
                        <Cells client={client} />
                        {canWriteData && (
                          <td className="number">
                            <IconButton
                              icon={Unplug}
                              label={`Disconnect ${nameOf(client)}`}
                              onPress={() => setVictim(client)}
                            />
                          </td>
                        )}
                      </tr>
                    ))}
                </tbody>
              </Table>
            )
          }
        </ListView>
      </Card>
      {victim && (
        <ConfirmDialog
          title="Disconnect this client?"
          submitLabel="Disconnect"
          onSubmit={() => kill(victim)}
          onClose={() => setVictim(undefined)}
        >
          <p className="wrap">
            <code>{nameOf(victim)}</code> loses its connection to {victim.node}, and any open transaction. Most clients
            reconnect by themselves; to keep one out, rotate the token or change the allow-list.
          </p>
        </ConfirmDialog>
      )}
    </>
  );
}
