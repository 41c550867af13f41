// SPDX-License-Identifier: Apache-2.0
import type { UseQueryResult } from "@tanstack/react-query";
import { ChevronLeft, ChevronRight, Inbox, RefreshCw } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Form } from "react-aria-components";
import { fromBase64 } from "../lib/bytes";
import { formatBytes, formatCount } from "../lib/format";
import { LIVE_REFRESH_MILLIS } from "../queue/QueueClient";
import { Button, IconButton } from "../ui/Button";
import { BytesText } from "../ui/BytesText";
import { Checkbox, Segmented } from "../ui/fields";
import { Card, Table } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { parsePlace, PartitionSelect, PlaceField, type Place } from "./fields";
import { RecordDialog } from "./RecordDialog";
import { formatTimestamp, MERGED_PARTITIONS_MAX, NewestRecords, PAGE_RECORDS, PREVIEW_BYTES } from "./records";
import { useTopicsQuery, type TopicsClient } from "./TopicsClient";
import type { RecordPage, Topic, TopicRecord } from "./types";

const KEY_PREVIEW_BYTES = 60;

type Start = "newest" | "oldest" | Place;

const STARTS = [
  { value: "newest", label: "Newest" },
  { value: "oldest", label: "Oldest" },
  { value: "offset", label: "Offset" },
  { value: "time", label: "Time" },
] as const;

/** Where a page lies, in the API's terms. Without a field it is the newest. */
interface Position {
  offset?: string;
  timestamp?: number;
  before?: string;
}

interface Shown {
  records: TopicRecord[];
  /** Of a single partition. */
  page?: RecordPage;
  /** Of all partitions: how many of them have records. */
  partitions?: number;
}

export function RecordTable({
  records,
  onOpen,
}: {
  records: TopicRecord[];
  onOpen: (record: TopicRecord) => void;
}): ReactNode {
  return (
    <Table label="Messages">
      <thead>
        <tr>
          <th className="wide-only">Time</th>
          <th className="number">Partition</th>
          <th className="number">Offset</th>
          <th className="wide-only">Key</th>
          <th>Value</th>
          <th className="number wide-only">Size</th>
        </tr>
      </thead>
      <tbody>
        {records.map((record) => (
          <tr key={`${record.partition}/${record.offset}`}>
            <td className="wide-only muted">{formatTimestamp(record.timestamp)}</td>
            <td className="number">{record.partition}</td>
            <th scope="row" className="number">
              {record.offset}
            </th>
            <td className="wide-only truncate topics-key">
              {record.key !== undefined && <BytesText bytes={fromBase64(record.key)} max={KEY_PREVIEW_BYTES} />}
            </td>
            <td className="queue-subject">
              <button type="button" className="value-cell" aria-haspopup="dialog" onClick={() => onOpen(record)}>
                <span className="truncate">
                  {record.value === undefined ? (
                    <i className="muted">(tombstone)</i>
                  ) : (
                    <BytesText bytes={fromBase64(record.value)} max={PREVIEW_BYTES} />
                  )}
                </span>
              </button>
            </td>
            <td className="number wide-only">{formatBytes(record.value_size)}</td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function Footer({
  shown: { page, partitions = 0 },
  onMove,
}: {
  shown: Shown;
  onMove: (to: Position) => void;
}): ReactNode {
  if (page === undefined) {
    const scope =
      partitions > MERGED_PARTITIONS_MAX
        ? `the ${MERGED_PARTITIONS_MAX} partitions written last, of ${formatCount(partitions)} with records`
        : "all partitions";
    return (
      partitions > 0 && (
        <p className="queue-pager muted small">
          The newest records of {scope}. Select a partition to see all of its records.
        </p>
      )
    );
  }
  return (
    <div className="row queue-pager">
      <span className="grow muted small">
        The partition starts at offset {page.start_offset}, and ends at {page.end_offset}.
      </span>
      <Button
        size="sm"
        icon={ChevronLeft}
        isDisabled={BigInt(page.from_offset) <= BigInt(page.start_offset)}
        onPress={() => onMove({ before: page.from_offset })}
      >
        Older
      </Button>
      <Button
        size="sm"
        icon={ChevronRight}
        isDisabled={page.next_offset === page.end_offset}
        onPress={() => onMove({ offset: page.next_offset })}
      >
        Newer
      </Button>
    </div>
  );
}

function useRecords(
  topic: string,
  partition: number | undefined,
  position: Position,
  isLive: boolean,
): UseQueryResult<Shown> {
  const [newest] = useState(() => new NewestRecords());
  async function read(client: TopicsClient, signal: AbortSignal): Promise<Shown> {
    if (partition === undefined) {
      return newest.read(client, topic, signal);
    }
    const query = { ...position, partition, limit: PAGE_RECORDS, value_bytes: PREVIEW_BYTES + 1 };
    const page = await client.read(topic, query, signal);
    return { records: page.records, page };
  }
  return useTopicsQuery(["records", topic, partition, position], read, isLive && LIVE_REFRESH_MILLIS);
}

/** Pages through a topic's committed records, or follows the newest. */
export function MessageBrowser({ topic }: { topic: Topic }): ReactNode {
  const [chosen, setChosen] = useState<number>();
  const [start, setStart] = useState<Start>("newest");
  const [typed, setTyped] = useState("");
  const [position, setPosition] = useState<Position>({});
  const [isLive, setLive] = useState(false);
  const [opened, setOpened] = useState<TopicRecord>();
  // Only the newest records can be shown for several partitions at once.
  const partition = chosen ?? (topic.partitions === 1 || start !== "newest" ? 0 : undefined);
  const query = useRecords(topic.topic_name, partition, position, isLive);

  function moveTo(to: Position): void {
    setPosition(to);
    setLive(false);
  }

  function startAt(to: Start): void {
    setStart(to);
    setTyped("");
    setPosition(to === "newest" ? {} : { offset: "0" });
    setLive(isLive && to === "newest");
  }

  function select(to?: number): void {
    setChosen(to);
    if (to === undefined || start === "newest" || start === "oldest") {
      startAt(to === undefined ? "newest" : start);
    } else {
      setPosition(parsePlace(start, typed) ?? { offset: "0" });
    }
  }

  function follow(isOn: boolean): void {
    if (isOn) {
      startAt("newest");
    }
    setLive(isOn);
  }

  return (
    <Card isFlush>
      <div className="row queue-toolbar topics-toolbar">
        {topic.partitions > 1 && (
          <PartitionSelect
            count={topic.partitions}
            unset="All partitions"
            isLabelHidden
            value={partition}
            onChange={select}
          />
        )}
        <Segmented label="Start" options={STARTS} value={start} onChange={startAt} />
        {(start === "offset" || start === "time") && (
          <Form
            className="row"
            onSubmit={(event) => {
              event.preventDefault();
              moveTo(parsePlace(start, typed) ?? position);
            }}
          >
            <PlaceField place={start} isLabelHidden value={typed} onChange={setTyped} />
            <Button type="submit">Go</Button>
          </Form>
        )}
        <span className="grow" />
        <Checkbox label="Live tail" isSelected={isLive} onChange={follow} />
        <IconButton icon={RefreshCw} label="Reload the messages" onPress={() => void query.refetch()} />
      </div>
      <QueryView query={query} what="the messages">
        {(shown) => (
          <div className="queue-list">
            {shown.records.length === 0 ? (
              <EmptyState icon={Inbox} title="No records here">
                {isLive
                  ? "New records appear as they are committed."
                  : "Produce one, choose another start, or turn on the live tail."}
              </EmptyState>
            ) : (
              <RecordTable
                records={start === "newest" && shown.page ? shown.records.toReversed() : shown.records}
                onOpen={setOpened}
              />
            )}
            <Footer shown={shown} onMove={moveTo} />
          </div>
        )}
      </QueryView>
      {opened && <RecordDialog topic={topic.topic_name} record={opened} onClose={() => setOpened(undefined)} />}
    </Card>
  );
}
