// SPDX-License-Identifier: Apache-2.0
import { SearchX, Timer, Trash2 } from "lucide-react";
import { useMemo, useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { api } from "../api/http";
import { formatCount, formatDateTime, formatDuration, formatTime, plural } from "../lib/format";
import { matcherOf } from "../lib/wordFilter";
import { Button } from "../ui/Button";
import { ConfirmDialog } from "../ui/dialogs";
import { FilterField } from "../ui/FilterField";
import { Card, Table } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { EmptyState } from "../ui/states";
import { toast } from "../ui/toast";
import { commandText } from "./commandText";
import { ListView, TextDialog } from "./parts";
import { usePolledList, useRoute, type Coverage, type SlowCommand, type SlowCommands } from "./routes";
import { useSorting, type Column } from "./sorting";

const ROWS_MAX = 200;

interface Row extends SlowCommand {
  text: string;
}

const COLUMNS: [Column<Row>, ...Column<Row>[]] = [
  { label: "Time", valueOf: (row) => row.time, isDescendingFirst: true, className: "wide-only" },
  { label: "Duration", valueOf: (row) => row.duration_micros, isDescendingFirst: true, className: "number" },
  { label: "Command", valueOf: (row) => row.text },
  { label: "Node", valueOf: (row) => row.node, className: "wide-only" },
  { label: "Client", valueOf: (row) => row.client_name || row.address, className: "wide-only" },
];

/** The nodes of a configured database may have different thresholds. */
function describeThresholds({ nodes }: SlowCommands): string {
  const textOf = (micros: number): string => (micros < 0 ? "off" : formatDuration(micros / 1000));
  const first = nodes[0]?.threshold_micros ?? -1;
  if (nodes.some((node) => node.threshold_micros !== first)) {
    return `Thresholds: ${nodes.map((node) => `${node.node} ${textOf(node.threshold_micros)}`).join(", ")}.`;
  }
  return first < 0
    ? "Logging is off. Turn it on with CONFIG SET slowlog-log-slower-than and slowlog-max-len."
    : `Commands that ran for ${textOf(first)} or longer, from ${plural(nodes.length, "node")}.`;
}

function timeOf({ time }: Row): string {
  const isToday = new Date(time * 1000).toDateString() === new Date().toDateString();
  return (isToday ? formatTime : formatDateTime)(time * 1000);
}

function Commands({ log }: { log: SlowCommands }): ReactNode {
  const [filter, setFilter] = useState("");
  const [opened, setOpened] = useState<Row>();
  const { headers, sorted } = useSorting(COLUMNS);
  const all = useMemo(() => log.commands.map((each) => ({ ...each, text: commandText(each.arguments) })), [log]);
  const matches = matcherOf(filter);
  const rows = sorted(all.filter((row) => matches(row.text, row.node, row.client_name, row.address))).slice(
    0,
    ROWS_MAX,
  );
  if (all.length === 0) {
    return (
      <EmptyState icon={Timer} title="No slow commands">
        They appear here within seconds. Only the time spent running counts, not the network or replication.
      </EmptyState>
    );
  }
  return (
    <>
      <div className="row diagnostics-toolbar">
        <FilterField
          className="diagnostics-filter"
          label="Filter slow commands"
          placeholder="Filter; -word excludes"
          value={filter}
          onChange={setFilter}
        />
        <span className="muted small diagnostics-count">
          {rows.length < log.total && `${formatCount(rows.length)} of `}
          {plural(log.total, "command")}
        </span>
      </div>
      {rows.length === 0 ? (
        <EmptyState icon={SearchX} title="No command matches">
          Filter by part of a command, a node or a client.
        </EmptyState>
      ) : (
        <Table label="Slow commands">
          <thead>
            <tr>{headers}</tr>
          </thead>
          <tbody className="diagnostics-rows">
            {rows.map((row) => (
              <tr key={`${row.node} ${row.id}`}>
                <td className="mono muted wide-only">{timeOf(row)}</td>
                <td className="number">{formatDuration(row.duration_micros / 1000)}</td>
                <td className="diagnostics-fill">
                  <button className="diagnostics-open mono truncate" onClick={() => setOpened(row)}>
                    {row.text}
                  </button>
                </td>
                <td className="mono wide-only">{row.node}</td>
                <td className="mono muted truncate diagnostics-name wide-only">{row.client_name || row.address}</td>
              </tr>
            ))}
          </tbody>
        </Table>
      )}
      {opened && (
        <TextDialog
          title="Command"
          text={opened.text}
          facts={{
            Time: formatDateTime(opened.time * 1000),
            Duration: formatDuration(opened.duration_micros / 1000),
            Node: opened.node,
            Client: `${opened.client_name} ${opened.address}`.trim(),
          }}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  );
}

export function SlowLog(): ReactNode {
  const query = usePolledList<SlowCommands>("slowlog");
  const path = useRoute("slowlog");
  const { canWriteData } = useCaller();
  const [isResetting, setResetting] = useState(false);

  async function reset(): Promise<void> {
    const { missing_nodes: missing } = await api<Coverage>(path, { method: "DELETE" });
    await query.refetch();
    if (missing.length > 0) {
      throw new Error(`no answer from ${missing.join(", ")}, where entries may remain. The other nodes are reset`);
    }
    toast("Reset the slow log");
  }

  return (
    <>
      <MissingNodes nodes={query.data?.missing_nodes}>Their slow commands are not shown.</MissingNodes>
      <Card
        title="Slow log"
        description={query.data ? describeThresholds(query.data) : "Slow commands from all nodes."}
        isFlush
        actions={
          canWriteData && (
            <Button icon={Trash2} isDisabled={!query.data?.total} onPress={() => setResetting(true)}>
              Reset
            </Button>
          )
        }
      >
        <ListView query={query} what="the slow log">
          {(log) => <Commands log={log} />}
        </ListView>
      </Card>
      {isResetting && (
        <ConfirmDialog
          title="Reset the slow log?"
          submitLabel="Reset"
          onSubmit={reset}
          onClose={() => setResetting(false)}
        >
          <p>This deletes the database’s entries on all nodes, for everybody. Its keys are not affected.</p>
        </ConfirmDialog>
      )}
    </>
  );
}
