// SPDX-License-Identifier: Apache-2.0
import { Send, Settings2, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatBytes, formatCount } from "../lib/format";
import { DialogButton } from "../queue/actions";
import { BackLink, When } from "../queue/parts";
import { hasStatus } from "../queue/QueueClient";
import { Bar } from "../ui/Bar";
import { Facts } from "../ui/Facts";
import { Segmented } from "../ui/fields";
import { Card } from "../ui/layout";
import { ErrorState, QueryView } from "../ui/states";
import { useAddresses } from "./addresses";
import { ConnectCard } from "./ConnectCard";
import { LongTable } from "./LongTable";
import { MessageBrowser } from "./MessageBrowser";
import { ProduceDialog } from "./ProduceDialog";
import { SearchView } from "./SearchView";
import { ConfigureDialog, DeleteTopicDialog } from "./TopicDialogs";
import { retentionOf } from "./TopicList";
import { useTopicsQuery } from "./TopicsClient";
import type { Partition, Topic } from "./types";

const VIEWS = [
  { value: "messages", label: "Messages" },
  { value: "search", label: "Search" },
  { value: "partitions", label: "Partitions" },
  { value: "connect", label: "Snippets" },
] as const;

function PartitionTable({ partitions }: { partitions: Partition[] }): ReactNode {
  const largest = partitions.reduce((max, { bytes }) => Math.max(max, bytes), 0);
  return (
    <LongTable
      label="Partitions"
      items={partitions}
      head={
        <>
          <th>Partition</th>
          <th className="number">Start offset</th>
          <th className="number">End offset</th>
          <th className="wide-only">Last record</th>
          <th className="number">Size</th>
          <td className="wide-only topics-share" />
        </>
      }
      row={(each) => (
        <tr key={each.partition}>
          <th scope="row">{each.partition}</th>
          <td className="number">{each.start_offset}</td>
          <td className="number">{each.end_offset}</td>
          <td className="wide-only">
            {each.last_append_time === 0 ? (
              <span className="muted">None yet</span>
            ) : (
              <When time={each.last_append_time} />
            )}
          </td>
          <td className="number">{formatBytes(each.bytes)}</td>
          <td className="wide-only">
            <Bar share={each.bytes / largest} />
          </td>
        </tr>
      )}
    />
  );
}

function Partitions({ name }: { name: string }): ReactNode {
  const query = useTopicsQuery(["partitions", name], (client, signal) => client.statistics(name, signal));
  return (
    <Card isFlush>
      <QueryView query={query} what="the partitions">
        {({ partitions }) => <PartitionTable partitions={partitions} />}
      </QueryView>
    </Card>
  );
}

function Details({ topic }: { topic: Topic }): ReactNode {
  const [view, setView] = useState<(typeof VIEWS)[number]["value"]>("messages");
  const name = topic.topic_name;
  return (
    <>
      <Card
        title={<span className="wrap">{name}</span>}
        actions={
          <>
            <DialogButton
              label="Produce a record"
              icon={Send}
              isPrimary
              dialog={(onClose) => <ProduceDialog topic={topic} onClose={onClose} />}
            />
            <DialogButton
              label="Configure"
              icon={Settings2}
              dialog={(onClose) => <ConfigureDialog topic={topic} onClose={onClose} />}
            />
            <DialogButton
              label="Delete"
              icon={Trash2}
              dialog={(onClose) => <DeleteTopicDialog topic={topic} onClose={onClose} />}
            />
          </>
        }
      >
        <Facts
          facts={[
            ["Records", formatCount(topic.records)],
            ["Size", formatBytes(topic.current_storage)],
            ["Partitions", formatCount(topic.partitions)],
            ["Retention", retentionOf(topic)],
            ["Batch size limit", formatBytes(topic.max_message_size)],
          ]}
        />
      </Card>
      <Segmented label="View" options={VIEWS} value={view} onChange={setView} />
      {view === "messages" && <MessageBrowser topic={topic} />}
      {view === "search" && <SearchView topic={name} />}
      {view === "partitions" && <Partitions name={name} />}
      {view === "connect" && <ConnectCard title="Connect a client" topic={name} />}
    </>
  );
}

export function TopicPage({ name }: { name: string }): ReactNode {
  const addresses = useAddresses();
  const query = useTopicsQuery(["topic", name], (client, signal) => client.ofTopic<Topic>("topic", name, { signal }));
  return (
    <>
      <BackLink href={addresses.topics}>All topics</BackLink>
      {hasStatus(query.error, 404) ? (
        <ErrorState title="No such topic" error={query.error} onRetry={() => void query.refetch()} />
      ) : (
        <QueryView query={query} what="the topic">
          {(topic) => <Details topic={topic} />}
        </QueryView>
      )}
    </>
  );
}
