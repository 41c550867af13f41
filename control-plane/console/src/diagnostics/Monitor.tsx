// SPDX-License-Identifier: Apache-2.0
import { Pause, Play, ScrollText } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useEventStream, type ServerEvent } from "../api/events";
import { plural } from "../lib/format";
import { Button } from "../ui/Button";
import { Badge, Card } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { EmptyState, messageOf, Notice } from "../ui/states";
import { commandText } from "./commandText";
import { useLiveLog, type Entry } from "./log";
import { LogTable } from "./LogTable";
import { Forbidden } from "./parts";
import { isForbidden, useRoute, type Coverage, type MonitorEvent } from "./routes";

const COLUMNS = { source: "Node", detail: "Client", text: "Command" };

function entriesOf(event: MonitorEvent): Entry[] {
  return event.commands.map((command) => ({
    epochMillis: Math.floor(command.time_micros / 1000),
    source: command.node,
    detail: command.db === 0 ? command.address : `db ${command.db} ${command.address}`,
    text: commandText(command.arguments),
  }));
}

export function Monitor(): ReactNode {
  const path = useRoute("monitor");
  const log = useLiveLog();
  const [isOn, setOn] = useState(false);
  const [coverage, setCoverage] = useState<Coverage>();
  const [dropped, setDropped] = useState(0);
  const [error, setError] = useState<Error>();

  function receive({ type, data }: ServerEvent): void {
    if (type === "error") {
      setError(new Error((JSON.parse(data) as { error: string }).error));
      return;
    }
    const event = JSON.parse(data) as MonitorEvent;
    log.add(entriesOf(event));
    setDropped((before) => before + event.dropped);
    setCoverage({ nodes: event.nodes, missing_nodes: event.missing_nodes });
  }

  const stream = useEventStream(isOn ? path : undefined, (events) => events.forEach(receive));
  if (stream.status === "ended") {
    setOn(false);
    setError(error ?? stream.error ?? new Error("the node closed the connection"));
  }
  const live = stream.status === "open" ? coverage : undefined;

  function toggle(): void {
    setOn(!isOn);
    setCoverage(undefined);
    setError(undefined);
  }

  function clear(): void {
    log.clear();
    setDropped(0);
  }

  return (
    <>
      {error && !isForbidden(error) && (
        <Notice tone="danger">The monitor has stopped. {messageOf(error)} Start it again to continue.</Notice>
      )}
      <MissingNodes nodes={live?.missing_nodes}>Their commands are not shown.</MissingNodes>
      {dropped > 0 && (
        <Notice tone="warning">
          The monitor could not keep up, and has left out {plural(dropped, "command")}. The database ran them as usual.
          To see where the load comes from, sample the hot keys.
        </Notice>
      )}
      <Card
        title="Monitor"
        description="Commands as all nodes receive them, newest first."
        isFlush
        actions={
          <>
            <span role="status">
              {live ? (
                <Badge tone="success">Live on {plural(live.nodes.length, "node")}</Badge>
              ) : (
                (isOn || log.total > 0) && <Badge>{isOn ? "Connecting" : "Paused"}</Badge>
              )}
            </span>
            <Button variant={isOn ? "secondary" : "primary"} icon={isOn ? Pause : Play} onPress={toggle}>
              {isOn ? "Pause" : "Start"}
            </Button>
          </>
        }
      >
        {isForbidden(error) ? (
          <Forbidden error={error} />
        ) : (
          <LogTable log={{ ...log, clear }} columns={COLUMNS}>
            <EmptyState icon={ScrollText} title={isOn ? "Waiting for commands" : "Watch commands as they arrive"}>
              {isOn
                ? "Send one from your application, or from the CLI in another window."
                : "Start the monitor to see each command with its node and client. It collects nothing while it is paused or this tab is hidden."}
            </EmptyState>
          </LogTable>
        )}
      </Card>
    </>
  );
}
