// SPDX-License-Identifier: Apache-2.0
import { Inbox, ScrollText } from "lucide-react";
import type { ReactNode } from "react";
import { Card } from "../ui/layout";
import { EmptyState } from "../ui/states";
import { useAddresses } from "./addresses";
import { ListTable, MESSAGE_FIELDS, useFilters, useList } from "./lists";
import { MessageActions } from "./messageActions";
import { ActionsHeader, StageBadge, StateBadge, StatusBadge, Subject, UserText, When } from "./parts";
import { PublishButton } from "./PublishDialog";
import type { LogEvent, Message, TrackedMessage } from "./types";

const STAGES = { parameter: "stage", values: ["QUEUED", "DELAYED", "READY", "ACTIVE"] };
const STATES = {
  parameter: "state",
  values: ["CREATED", "ACTIVE", "ERROR", "RETRY", "DELIVERED", "FAILED", "CANCELED"],
};

/** The cell that names a message, and leads to its page. */
export function MessageSubject({ message }: { message: Message }): ReactNode {
  const { messageId, url, queueName, labels = [] } = message;
  return <Subject href={useAddresses().message(messageId)} title={messageId} details={[url, queueName, ...labels]} />;
}

export function Messages(): ReactNode {
  const { parameters, isFiltered, controls } = useFilters(MESSAGE_FIELDS, STAGES);
  const list = useList<TrackedMessage>("/meridian/messages", "messages", { ...parameters, maxBodyBytes: 0 });
  return (
    <Card
      title="Messages"
      description="Those that wait or are being sent, newest first."
      actions={<PublishButton />}
      isFlush
    >
      <div className="row queue-toolbar">{controls}</div>
      <ListTable
        list={list}
        label="Messages"
        isFiltered={isFiltered}
        empty={
          <EmptyState icon={Inbox} title="No message is waiting">
            Finished messages are in the log.
          </EmptyState>
        }
        head={
          <>
            <th>Message</th>
            <th>State</th>
            <th className="number wide-only">Retries</th>
            <th className="number wide-only">Due</th>
            <ActionsHeader />
          </>
        }
        row={(message) => (
          <tr key={message.messageId}>
            <MessageSubject message={message} />
            <td>
              <StageBadge message={message} />
            </td>
            <td className="number wide-only">
              {message.retried} of {message.maxRetries}
            </td>
            <td className="number wide-only">
              {message.nextDeliveryTime ? <When time={message.nextDeliveryTime} /> : "–"}
            </td>
            <td className="number">
              <MessageActions message={message} isInRow />
            </td>
          </tr>
        )}
      />
    </Card>
  );
}

export function Log(): ReactNode {
  const { parameters, isFiltered, controls } = useFilters(MESSAGE_FIELDS, STATES);
  const list = useList<LogEvent>("/events", "events", { ...parameters, maxBodyBytes: 0 });
  return (
    <Card title="Log" description="Each change of a message, newest first." isFlush>
      <div className="row queue-toolbar">{controls}</div>
      <ListTable
        list={list}
        label="Log"
        isFiltered={isFiltered}
        empty={
          <EmptyState icon={ScrollText} title="The log is empty" action={<PublishButton />}>
            Messages appear here when they are published, and leave when the log reaches its limit of age or size.
          </EmptyState>
        }
        head={
          <>
            <th>Message</th>
            <th>Event</th>
            <th className="wide-only">Response</th>
            <th className="number wide-only">Time</th>
          </>
        }
        row={(event, i) => (
          <tr key={`${event.messageId} ${i}`}>
            <MessageSubject message={event} />
            <td>
              <StateBadge state={event.state} />
            </td>
            <td className="wide-only">
              {event.responseStatus !== undefined && <StatusBadge status={event.responseStatus} />}
              {!event.responseStatus && event.error && (
                <div className="muted small wrap queue-cause">
                  <UserText text={event.error} max={256} />
                </div>
              )}
            </td>
            <td className="number wide-only">
              <When time={event.time} />
            </td>
          </tr>
        )}
      />
    </Card>
  );
}
