// SPDX-License-Identifier: Apache-2.0
import { Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount, formatDuration, plural } from "../lib/format";
import { Badge, Card } from "../ui/layout";
import { ConfirmButton } from "./actions";
import { ListTable, useList } from "./lists";
import { ActionsHeader, Subject, UserText } from "./parts";
import { PauseButton } from "./PauseButton";
import { segment } from "./QueueClient";
import type { FifoQueue, FlowKey, UrlGroup } from "./types";

const PAGE = { count: 10 };

function DeleteButton({ path, name, children }: { path: string; name: string; children: ReactNode }): ReactNode {
  return (
    <ConfirmButton
      label="Delete"
      icon={Trash2}
      subject={name}
      question={`Delete ${name}?`}
      change={(queue) => queue.delete(`${path}/${segment(name)}`).then(() => `Deleted ${name}`)}
    >
      {children}
    </ConfirmButton>
  );
}

function FifoQueues(): ReactNode {
  return (
    <Card title="FIFO queues" description="Each delivers its messages in order." isFlush>
      <ListTable
        list={useList<FifoQueue>("/queues", undefined, PAGE)}
        label="FIFO queues"
        empty={<p className="queue-note muted">None yet. Publishing a message to a FIFO queue creates it.</p>}
        head={
          <>
            <th>Name</th>
            <th className="number">Messages</th>
            <ActionsHeader />
          </>
        }
        row={({ name, parallelism, paused, lag }) => (
          <tr key={name}>
            <Subject title={name} details={[`${formatCount(parallelism)} at a time`]} />
            <td className="number">
              {paused && <Badge tone="warning">Paused</Badge>} {formatCount(lag)}
            </td>
            <td className="number">
              <PauseButton path="/queues" name={name} isPaused={paused} />
              <DeleteButton path="/queues" name={name}>
                This cancels its {plural(lag, "message")}, and any workflow runs that they belong to.
              </DeleteButton>
            </td>
          </tr>
        )}
      />
    </Card>
  );
}

function limitsOf(key: FlowKey): string[] {
  const pinned = (isPinned: boolean): string => (isPinned ? " (pinned)" : "");
  return [
    key.parallelismMax > 0
      ? `${key.parallelismCount} of ${key.parallelismMax} in flight${pinned(key.isPinnedParallelism)}`
      : "",
    key.rateMax > 0
      ? `${formatCount(key.rateMax)} per ${formatDuration(key.ratePeriod * 1000)}${pinned(key.isPinnedRate)}`
      : "",
  ];
}

function FlowKeys(): ReactNode {
  return (
    <Card title="Flow-control keys" description="Each limits its messages’ rate or parallelism." isFlush>
      <ListTable
        list={useList<FlowKey>("/flowControl", undefined, PAGE)}
        label="Flow-control keys"
        empty={
          <p className="queue-note muted">None yet. A key exists once a message names it in its option flowControl.</p>
        }
        head={
          <>
            <th>Key</th>
            <th className="number">Waiting</th>
            <ActionsHeader />
          </>
        }
        row={(key) => (
          <tr key={key.flowControlKey}>
            <Subject title={key.flowControlKey} details={limitsOf(key)} />
            <td className="number">
              {key.isPaused && <Badge tone="warning">Paused</Badge>} {formatCount(key.waitListSize)}
            </td>
            <td className="number">
              <PauseButton path="/flowControl" name={key.flowControlKey} isPaused={key.isPaused} />
            </td>
          </tr>
        )}
      />
    </Card>
  );
}

function UrlGroups(): ReactNode {
  return (
    <Card title="URL groups" description="A message to a group goes to each of its endpoints." isFlush>
      <ListTable
        list={useList<UrlGroup>("/topics", undefined, PAGE)}
        label="URL groups"
        empty={<p className="queue-note muted">None yet. Create one with urlGroups.addEndpoints of the SDK.</p>}
        head={
          <>
            <th>Name</th>
            <th>Endpoints</th>
            <ActionsHeader />
          </>
        }
        row={({ name, endpoints }) => (
          <tr key={name}>
            <Subject title={name} />
            <td className="queue-endpoints">
              <details open={endpoints.length <= 3}>
                <summary className="muted">{plural(endpoints.length, "endpoint")}</summary>
                {endpoints.map((endpoint) => (
                  <div key={endpoint.url} className="wrap">
                    <UserText text={endpoint.name ? `${endpoint.name}: ${endpoint.url}` : endpoint.url} />
                  </div>
                ))}
              </details>
            </td>
            <td className="number">
              <DeleteButton path="/topics" name={name}>
                Publishing to it fails from now on. Messages that it has received are still delivered.
              </DeleteButton>
            </td>
          </tr>
        )}
      />
    </Card>
  );
}

export function Routing(): ReactNode {
  return (
    <>
      <div className="grid queue-columns">
        <FifoQueues />
        <FlowKeys />
      </div>
      <UrlGroups />
    </>
  );
}
