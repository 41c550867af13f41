// SPDX-License-Identifier: Apache-2.0
import { Send } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useLocation } from "wouter";
import { plural } from "../lib/format";
import { randomHex } from "../lib/randomHex";
import { FormDialog } from "../ui/dialogs";
import { DialogButton, useChange } from "./actions";
import { useAddresses } from "./addresses";
import { EMPTY_DRAFT, optionsOf } from "./draft";
import { DraftFields } from "./DraftFields";
import type { QueueClient } from "./QueueClient";

interface Receipt {
  messageId: string;
}

function PublishDialog({ onClose }: { onClose: () => void }): ReactNode {
  // The id lasts until the next edit. Neither the browser's repetition of the request nor the user's then publishes twice.
  const [{ draft, id }, setForm] = useState(() => ({ draft: EMPTY_DRAFT, id: randomHex() }));
  const apply = useChange();
  const addresses = useAddresses();
  const [, navigate] = useLocation();

  async function publish(queue: QueueClient): Promise<string> {
    // In a batch the destination is not part of the request's URL, which a browser would normalize.
    const item = {
      destination: draft.destination.trim(),
      queue: draft.queue.trim() || undefined,
      headers: {
        ...optionsOf(draft),
        "upstash-deduplication-id": `console-${id}`,
        "upstash-deduplication-window": "1d",
      },
      body: draft.body,
    };
    const receipts = (await queue.post<(Receipt | Receipt[])[]>("/batch", [item])).flat();
    if (receipts[0] && receipts.length === 1) {
      navigate(addresses.message(receipts[0].messageId));
    }
    return `Published ${plural(receipts.length, "message")}`;
  }

  return (
    <FormDialog
      title="Publish a message"
      submitLabel="Publish"
      isWide
      onSubmit={() => apply(publish)}
      onClose={onClose}
    >
      <DraftFields draft={draft} onChange={(changed) => setForm({ draft: changed, id: randomHex() })} />
    </FormDialog>
  );
}

export function PublishButton(): ReactNode {
  return (
    <DialogButton
      label="Publish a message"
      icon={Send}
      isPrimary
      dialog={(onClose) => <PublishDialog onClose={onClose} />}
    />
  );
}
