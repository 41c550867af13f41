// SPDX-License-Identifier: Apache-2.0
import { Logs, Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatBytes, formatCount, formatDuration } from "../lib/format";
import { matcherOf } from "../lib/wordFilter";
import { DialogButton } from "../queue/actions";
import { Subject } from "../queue/parts";
import { FilterField } from "../ui/FilterField";
import { Card } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { useAddresses } from "./addresses";
import { ConnectCard } from "./ConnectCard";
import { LongTable } from "./LongTable";
import { NewTopicDialog } from "./TopicDialogs";
import { useTopicsQuery } from "./TopicsClient";
import type { Topic } from "./types";

export const EXAMPLE_TOPIC = "hello";

/** What the topic keeps, such as "Compacted, 7 d". */
export function retentionOf({ cleanup_policy: policy, retention_time: time, retention_size: size }: Topic): string {
  const deletes = policy.includes("delete");
  const limits = [
    policy.includes("compact") && "Compacted",
    deletes && time >= 0 && formatDuration(time),
    deletes && size >= 0 && formatBytes(size),
  ];
  return limits.filter(Boolean).join(", ") || "Unlimited";
}

function NewTopicButton(): ReactNode {
  return (
    <DialogButton label="New topic" icon={Plus} isPrimary dialog={(onClose) => <NewTopicDialog onClose={onClose} />} />
  );
}

function FirstLesson(): ReactNode {
  return (
    <div className="connect-layout">
      <Card>
        <EmptyState icon={Logs} title="No topics yet" action={<NewTopicButton />}>
          A topic is a log on disk. Producers append records, and each consumer reads them in order, at its own pace.
        </EmptyState>
        <ol className="topics-steps">
          <li>
            Save the <code>.env</code> file.
          </li>
          <li>
            Run a snippet. Its first record creates the topic <code>{EXAMPLE_TOPIC}</code>, unless automatic creation is
            turned off.
          </li>
          <li>Open the topic when it appears here, and watch further records arrive.</li>
        </ol>
      </Card>
      <ConnectCard title="Send your first record" topic={EXAMPLE_TOPIC} />
    </div>
  );
}

function Topics({ topics }: { topics: Topic[] }): ReactNode {
  const addresses = useAddresses();
  const [filter, setFilter] = useState("");
  const matches = matcherOf(filter);
  const shown = topics.filter((topic) => matches(topic.topic_name));
  const bytes = topics.reduce((sum, topic) => sum + topic.current_storage, 0);
  return (
    <Card
      title="Topics"
      description={`They take ${formatBytes(bytes)} on each replica’s disk.`}
      actions={<NewTopicButton />}
      isFlush
    >
      <div className="row queue-toolbar">
        <FilterField label="Filter topics" className="queue-filter" value={filter} onChange={setFilter} />
      </div>
      {shown.length === 0 ? (
        <p className="queue-note muted">No topic matches. Change the filter.</p>
      ) : (
        <LongTable
          key={filter}
          label="Topics"
          items={shown}
          head={
            <>
              <th>Topic</th>
              <th className="wide-only">Retention</th>
              <th className="number wide-only">Partitions</th>
              <th className="number">Records</th>
              <th className="number">Size</th>
            </>
          }
          row={(topic) => (
            <tr key={topic.topic_name}>
              <Subject title={topic.topic_name} href={addresses.topic(topic.topic_name)} />
              <td className="wide-only">{retentionOf(topic)}</td>
              <td className="number wide-only">{formatCount(topic.partitions)}</td>
              <td className="number">{formatCount(topic.records)}</td>
              <td className="number">{formatBytes(topic.current_storage)}</td>
            </tr>
          )}
        />
      )}
    </Card>
  );
}

export function TopicList(): ReactNode {
  const query = useTopicsQuery(["list"], (client, signal) => client.ofDatabase<Topic[]>("topics", { signal }));
  return (
    <QueryView query={query} what="the topics">
      {(topics) => (topics.length === 0 ? <FirstLesson /> : <Topics topics={topics} />)}
    </QueryView>
  );
}
