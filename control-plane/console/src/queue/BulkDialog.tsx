// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { formatCount, plural } from "../lib/format";
import { whenVisible } from "../lib/visibility";
import { FormDialog } from "../ui/dialogs";
import { Notice, QueryView } from "../ui/states";
import { useChange } from "./actions";
import { deleteLetters, findLetters, IDS_PER_REQUEST, retryLetters } from "./bulk";
import { useQueue, type Query, type QueueClient } from "./QueueClient";

const KINDS = {
  Retry: { run: retryLetters, past: "Retried", effect: "Each is replaced by a new message, oldest first." },
  Delete: { run: deleteLetters, past: "Deleted", effect: "They cannot be retried afterwards." },
};

export type BulkKind = keyof typeof KINDS;

/** Counts the dead letters that match, and acts on exactly those. After an error it continues where it stopped. */
export function BulkDialog({
  kind,
  filters,
  onClose,
}: {
  kind: BulkKind;
  filters: Query;
  onClose: () => void;
}): ReactNode {
  const { run, past, effect } = KINDS[kind];
  const client = useQueue();
  const apply = useChange();
  const [done, setDone] = useState(0);
  // Not below the queue's key, so that no refresh changes the selection.
  const matches = useQuery({
    queryKey: ["bulk", useId()],
    queryFn: ({ signal }) => findLetters(client, filters, signal),
    gcTime: 0,
  });
  const ids = matches.data?.ids ?? [];
  const letters = plural(ids.length, "dead letter");

  async function runAll(queue: QueueClient): Promise<string> {
    for (let from = done; from < ids.length; from += IDS_PER_REQUEST) {
      await whenVisible();
      await run(queue, ids.slice(from, from + IDS_PER_REQUEST));
      setDone(Math.min(ids.length, from + IDS_PER_REQUEST));
    }
    return `${past} ${letters}`;
  }

  return (
    <FormDialog
      title={`${kind} ${matches.data ? letters : "dead letters"}?`}
      submitLabel={kind}
      isDestructive={kind === "Delete"}
      isSubmitDisabled={ids.length === 0}
      onSubmit={() => apply(runAll)}
      onClose={onClose}
    >
      <QueryView query={matches} what="the dead letters">
        {({ hasMore }) => (
          <>
            <p>{ids.length === 0 ? "They have been retried or deleted meanwhile." : effect}</p>
            {hasMore && <Notice>These are the oldest. Repeat this for the others.</Notice>}
          </>
        )}
      </QueryView>
      {done > 0 && (
        <p role="status" className="muted">
          {past} {formatCount(done)} of {formatCount(ids.length)}.
        </p>
      )}
    </FormDialog>
  );
}
