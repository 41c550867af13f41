// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { fromEscaped, toBase64 } from "../lib/bytes";
import { formatBytes } from "../lib/format";
import { randomHex } from "../lib/randomHex";
import { ESCAPES_HINT } from "../ui/BytesText";
import { FormDialog } from "../ui/dialogs";
import { Checkbox, TextField } from "../ui/fields";
import { bytesOf, EDITABLE_BYTES, EMPTY_DRAFT } from "../values/bytes/draft";
import { DraftField } from "../values/bytes/DraftField";
import { PartitionSelect } from "./fields";
import { parseHeaders } from "./records";
import { useChange, type TopicsClient } from "./TopicsClient";
import type { Topic } from "./types";

export function ProduceDialog({ topic, onClose }: { topic: Topic; onClose: () => void }): ReactNode {
  // With the same id and content, neither the browser's repetition of the request nor the user's appends twice.
  const [id] = useState(() => randomHex());
  const [key, setKey] = useState("");
  const [partition, setPartition] = useState<number>();
  const [value, setValue] = useState(EMPTY_DRAFT);
  const [isTombstone, setTombstone] = useState(false);
  const [headerLines, setHeaderLines] = useState("");
  const headers = parseHeaders(headerLines);
  const apply = useChange();

  async function produce(client: TopicsClient): Promise<string> {
    const bytes = isTombstone ? undefined : bytesOf(value);
    if (bytes !== undefined && bytes.length > EDITABLE_BYTES) {
      throw new Error(
        `The console produces values of up to ${formatBytes(EDITABLE_BYTES)}. Use a client for this one.`,
      );
    }
    const record = {
      partition,
      key: key === "" ? undefined : toBase64(fromEscaped(key)),
      value: bytes && toBase64(bytes),
      headers,
    };
    const produced = await client.produce(topic.topic_name, record, id);
    return `Produced offset ${produced.offset} of partition ${produced.partition}`;
  }

  return (
    <FormDialog title="Produce a record" submitLabel="Produce" isWide onSubmit={() => apply(produce)} onClose={onClose}>
      <div className="grid topics-fields">
        <TextField label="Key" isMono hint={`Optional. ${ESCAPES_HINT}`} value={key} onChange={setKey} />
        <PartitionSelect count={topic.partitions} unset="Chosen by the key" value={partition} onChange={setPartition} />
      </div>
      {!isTombstone && <DraftField label="Value" rows={6} autoFocus draft={value} onChange={setValue} />}
      <Checkbox
        label="Tombstone"
        hint="A record without a value, which removes its key from a compacted topic."
        isSelected={isTombstone}
        onChange={setTombstone}
      />
      <TextField
        label="Headers"
        isMono
        rows={2}
        placeholder="content-type: application/json"
        value={headerLines}
        error={headers === undefined ? "Write one “name: value” on each line." : undefined}
        onChange={setHeaderLines}
      />
    </FormDialog>
  );
}
