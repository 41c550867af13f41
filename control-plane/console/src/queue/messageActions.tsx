// SPDX-License-Identifier: Apache-2.0
import { Ban, FastForward } from "lucide-react";
import type { ReactNode } from "react";
import { ActionButton, ConfirmButton } from "./actions";
import { segment } from "./QueueClient";
import type { TrackedMessage } from "./types";

export function isUnfinished({ stage }: TrackedMessage): boolean {
  return !["DELIVERED", "FAILED", "CANCELED"].includes(stage);
}

/** What can be done with an unfinished message. */
export function MessageActions({ message, isInRow }: { message: TrackedMessage; isInRow?: boolean }): ReactNode {
  const id = message.messageId;
  const subject = isInRow ? id : undefined;
  return (
    <>
      {message.stage === "DELAYED" && message.queueName === undefined && (
        <ActionButton
          label="Deliver now"
          icon={FastForward}
          subject={subject}
          change={(queue) => queue.post(`/messages/${segment(id)}/retry`).then(() => "The message is due now")}
        />
      )}
      {isUnfinished(message) && !message.cancelRequested && (
        <ConfirmButton
          label="Cancel message"
          icon={Ban}
          subject={subject}
          question="Cancel this message?"
          change={(queue) => queue.delete(`/messages/${segment(id)}`).then(() => "Canceled the message")}
        >
          <code>{id}</code> is not sent again. A request in flight may still arrive.
          {message.workflow && <strong> It belongs to a workflow run, which is canceled with it.</strong>}
        </ConfirmButton>
      )}
    </>
  );
}
