// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { Download } from "lucide-react";
import { useState, type ReactNode } from "react";
import { fromBase64 } from "../lib/bytes";
import { download } from "../lib/download";
import { formatBytes } from "../lib/format";
import { CloseButton } from "../queue/actions";
import { IconButton } from "../ui/Button";
import { BytesText } from "../ui/BytesText";
import { Dialog } from "../ui/dialogs";
import { Facts } from "../ui/Facts";
import { messageOf, Notice, QueryView } from "../ui/states";
import { BytesViewer } from "../values/bytes/BytesViewer";
import { alignedPage, OVERLAP_BYTES, PAGE_BYTES } from "../values/bytes/pages";
import { formatTimestamp, readPart, readValue } from "./records";
import { useTopics, useTopicsQuery } from "./TopicsClient";
import type { TopicRecord } from "./types";

interface RecordProps {
  topic: string;
  record: TopicRecord;
}

/** The API has already shortened it. */
function Encoded({ base64 }: { base64: string }): ReactNode {
  return <BytesText bytes={fromBase64(base64)} max={Infinity} />;
}

function Value({ topic, record }: RecordProps): ReactNode {
  const [index, setIndex] = useState(0);
  const topics = useTopics();
  const { partition, offset, timestamp, value_size: size } = record;
  const range = { from: index * PAGE_BYTES, bytes: PAGE_BYTES + OVERLAP_BYTES };
  const query = useTopicsQuery(
    ["value", topic, partition, offset, timestamp, index],
    async (client, signal) => alignedPage(await readPart(client, topic, record, range, signal), index, size),
    false,
  );
  const save = useMutation({
    mutationFn: async () => download(`${topic}-${partition}-${offset}.bin`, [await readValue(topics, topic, record)]),
  });
  return (
    <>
      <div className="value value-framed">
        <QueryView query={query} what="the value">
          {(page) => (
            <BytesViewer
              page={page}
              onPage={setIndex}
              readWhole={() => readValue(topics, topic, record)}
              actions={() => (
                <IconButton
                  icon={Download}
                  label="Download the value"
                  isPending={save.isPending}
                  onPress={() => save.mutate()}
                />
              )}
            />
          )}
        </QueryView>
      </div>
      {save.error && <Notice tone="danger">{messageOf(save.error)}</Notice>}
    </>
  );
}

function Box({ title, note, children }: { title: string; note?: string | false; children: ReactNode }): ReactNode {
  return (
    <div className="queue-box">
      <div className="queue-box-bar small">
        <strong>{title}</strong> <span className="muted">{note}</span>
      </div>
      <div className="queue-box-content wrap" role="group" aria-label={title} tabIndex={0}>
        {children}
      </div>
    </div>
  );
}

export function RecordDialog({ topic, record, onClose }: RecordProps & { onClose: () => void }): ReactNode {
  const { key, key_size: keySize, headers } = record;
  const shownKeySize = fromBase64(key ?? "").length;
  return (
    <Dialog title={`Offset ${record.offset} of partition ${record.partition}`} isWide onClose={onClose}>
      <Facts
        facts={[
          ["Time", formatTimestamp(record.timestamp)],
          ["Key", key === undefined ? "None" : formatBytes(keySize)],
          ["Value", record.value === undefined ? "None: a tombstone" : formatBytes(record.value_size)],
        ]}
      />
      {key !== undefined && (
        <Box title="Key" note={shownKeySize < keySize && `the first ${formatBytes(shownKeySize)}`}>
          <Encoded base64={key} />
        </Box>
      )}
      {headers.length > 0 && (
        <Box title="Headers" note={record.headers_truncated && "shortened"}>
          {headers.map((header, i) => (
            <div key={i}>
              <span className="muted">
                <Encoded base64={header.key} />:{" "}
              </span>
              {header.value === undefined ? <i className="muted">(none)</i> : <Encoded base64={header.value} />}
            </div>
          ))}
        </Box>
      )}
      {record.value !== undefined && <Value topic={topic} record={record} />}
      <CloseButton onClose={onClose} />
    </Dialog>
  );
}
