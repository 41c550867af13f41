// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { fromText } from "../lib/bytes";
import { formatDateTime } from "../lib/format";
import { randomHex } from "../lib/randomHex";
import { useDebounced } from "../lib/useDebounced";
import { Dialog, FormDialog } from "../ui/dialogs";
import { TextField } from "../ui/fields";
import { messageOf, QueryView } from "../ui/states";
import { CloseButton, useChange } from "./actions";
import { asHttpHeaders, EMPTY_DRAFT, optionsOf } from "./draft";
import { DraftFields } from "./DraftFields";
import { KnownFacts, textFact, timeFact } from "./parts";
import { HeaderList, Payload } from "./Payload";
import { segment, useQueueQuery, type QueueClient } from "./QueueClient";
import type { Schedule } from "./types";

function Ticks({ expression }: { expression: string }): ReactNode {
  const { data, error } = useQueueQuery(
    ["cron", expression],
    (queue, signal) => queue.get<{ ticks: number[] }>("/meridian/cron", { expression, count: 4 }, signal),
    () => false,
  );
  return error ? (
    <p className="field-error">{messageOf(error)}</p>
  ) : (
    <ol aria-label="Next ticks">
      {data?.ticks.map((tick) => (
        <li key={tick}>{formatDateTime(tick)}</li>
      ))}
    </ol>
  );
}

export function NewScheduleDialog({ onClose }: { onClose: () => void }): ReactNode {
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [cron, setCron] = useState("0 * * * *");
  // A repeated request replaces its own schedule.
  const [id] = useState(() => `scd_${randomHex(10)}`);
  const previewed = useDebounced(cron.trim());
  const apply = useChange();

  async function create(queue: QueueClient): Promise<string> {
    const options = {
      ...optionsOf(draft),
      "upstash-cron": cron.trim(),
      "upstash-schedule-id": id,
      ...(draft.queue.trim() && { "upstash-queue-name": draft.queue.trim() }),
    };
    await queue.post(`/schedules/${segment(draft.destination.trim())}`, fromText(draft.body), asHttpHeaders(options));
    return `Created ${id}`;
  }

  return (
    <FormDialog title="New schedule" submitLabel="Create" isWide onSubmit={() => apply(create)} onClose={onClose}>
      <DraftFields draft={draft} onChange={setDraft}>
        <div className="grid queue-cron">
          <TextField
            label="Cron expression"
            hint="Minute, hour, day, month and weekday, or @every 90s. In UTC, unless it starts like CRON_TZ=Europe/Berlin."
            isMono
            isRequired
            value={cron}
            onChange={setCron}
          />
          <div className="queue-ticks" aria-live="polite">
            <span className="muted small">Next ticks, in your time zone</span>
            {previewed && <Ticks expression={previewed} />}
          </div>
        </div>
      </DraftFields>
    </FormDialog>
  );
}

export function ScheduleDialog({ id, onClose }: { id: string; onClose: () => void }): ReactNode {
  const query = useQueueQuery(
    ["schedule", id],
    (queue, signal) => queue.get<Schedule>(`/schedules/${segment(id)}`, {}, signal),
    () => false,
  );
  return (
    <Dialog title={id} isWide onClose={onClose}>
      <QueryView query={query} what="the schedule">
        {(schedule) => (
          <>
            <KnownFacts
              facts={{
                Request: textFact(`${schedule.method} ${schedule.destination}`),
                "Cron expression": textFact(schedule.cron),
                "Last tick": timeFact(schedule.lastScheduleTime),
                "Next tick": !schedule.isPaused && timeFact(schedule.nextScheduleTime),
                Problem: textFact(schedule.error),
                Retries: schedule.retries,
                "FIFO queue": textFact(schedule.queueName),
                Labels: textFact(schedule.labels?.join(", ")),
                Callback: textFact(schedule.callback),
                "Failure callback": textFact(schedule.failureCallback),
              }}
            />
            <HeaderList title="Headers" headers={schedule.header} />
            <Payload title="Body" text={schedule.body} base64={schedule.bodyBase64} />
          </>
        )}
      </QueryView>
      <CloseButton onClose={onClose} />
    </Dialog>
  );
}
