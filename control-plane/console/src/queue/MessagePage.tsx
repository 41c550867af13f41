// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { RotateCw, SearchX, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { download } from "../lib/download";
import { formatDateTime } from "../lib/format";
import { Card } from "../ui/layout";
import { EmptyState, messageOf, Notice, QueryView } from "../ui/states";
import { ActionButton, ConfirmButton } from "./actions";
import { useAddresses } from "./addresses";
import { isUnfinished, MessageActions } from "./messageActions";
import { BackLink, KnownFacts, lookOf, StageBadge, StatusBadge, textFact, timeFact, UserText, When } from "./parts";
import { bytesOf, HeaderList, Payload, SHOWN_BYTES } from "./Payload";
import { hasStatus, LIVE_REFRESH_MILLIS, REFRESH_MILLIS, segment, useQueue, useQueueQuery } from "./QueueClient";
import type { LogEvent, TrackedMessage } from "./types";

const EVENTS_MAX = 100;

function LetterActions({ id }: { id: string }): ReactNode {
  const addresses = useAddresses();
  const [, navigate] = useLocation();
  return (
    <>
      <ActionButton
        label="Retry"
        icon={RotateCw}
        isPrimary
        change={async (queue) => {
          const { messageId } = await queue.post<{ messageId: string }>(`/dlq/retry/${segment(id)}`);
          navigate(addresses.message(messageId));
          return "Replaced the dead letter with this message";
        }}
      />
      <ConfirmButton
        label="Delete"
        icon={Trash2}
        question="Delete this dead letter?"
        change={async (queue) => {
          await queue.delete(`/dlq/${segment(id)}`);
          navigate(`${addresses.base}/dead-letters`);
          return "Deleted the dead letter";
        }}
      >
        It cannot be retried afterwards.
      </ConfirmButton>
    </>
  );
}

function Request({ message }: { message: TrackedMessage }): ReactNode {
  const queue = useQueue();
  const save = useMutation({
    mutationFn: async () => {
      const whole = await queue.get<TrackedMessage>(`/meridian/messages/${segment(message.messageId)}`);
      download(`${message.messageId}.bin`, [bytesOf(whole.body, whole.bodyBase64)]);
    },
  });
  return (
    <Card title="Request">
      <p className="wrap">
        <UserText text={`${message.method} ${message.url}`} />
      </p>
      <HeaderList title="Headers" headers={message.header} />
      <Payload
        title="Body"
        text={message.body}
        base64={message.bodyBase64}
        total={message.bodyBytes}
        isRedacted={message.bodyRedacted}
        onDownload={() => save.mutate()}
      />
      {save.error && <Notice tone="danger">Cannot download the body. {messageOf(save.error)}</Notice>}
    </Card>
  );
}

function Event({ event }: { event: LogEvent }): ReactNode {
  return (
    <li className={`tone-${lookOf(event.state).tone}`}>
      <div className="row">
        <strong>{lookOf(event.state).label}</strong>
        {event.responseStatus !== undefined && <StatusBadge status={event.responseStatus} />}
        <span className="grow" />
        <span className="muted small">{formatDateTime(event.time)}</span>
      </div>
      {event.state === "RETRY" && event.nextDeliveryTime && (
        <p className="muted">Due {formatDateTime(event.nextDeliveryTime)}</p>
      )}
      {event.error && !event.error.endsWith(`status ${event.responseStatus}`) && (
        <p className="muted wrap">
          <UserText text={event.error} />
        </p>
      )}
      <Payload title="Response" base64={event.responseBody} />
    </li>
  );
}

interface History {
  message: TrackedMessage;
  /** The latest ones, newest first. */
  events: LogEvent[];
  hasEarlier: boolean;
}

function Details({ history: { message, events, hasEarlier } }: { history: History }): ReactNode {
  const due = message.nextDeliveryTime;
  return (
    <>
      <Card
        title={
          <span className="row">
            <span className="wrap">{message.messageId}</span>
            <StageBadge message={message} />
          </span>
        }
        actions={
          message.dlqId === undefined ? <MessageActions message={message} /> : <LetterActions id={message.dlqId} />
        }
      >
        <KnownFacts
          facts={{
            Published: timeFact(message.createdAt),
            Due: due ? <When time={due} /> : undefined,
            Retries: `${message.retried} of ${message.maxRetries}`,
            "FIFO queue": textFact(message.queueName),
            "URL group": textFact(message.topicName),
            Schedule: textFact(message.scheduleId),
            "Flow-control key": textFact(message.flowControlKey),
            Labels: textFact(message.labels?.join(", ")),
            Callback: textFact(message.callback),
            "Failure callback": textFact(message.failureCallback),
          }}
        />
      </Card>
      <div className="grid queue-columns">
        <div className="stack">
          <Request message={message} />
          {message.responseStatus !== undefined && (
            <Card
              title="Last response"
              description="Its first 2 KiB are kept."
              actions={<StatusBadge status={message.responseStatus} />}
            >
              <HeaderList title="Response headers" headers={message.responseHeader} />
              <Payload
                title={message.responseStatus === 0 ? "Error" : "Response body"}
                text={message.responseBody}
                base64={message.responseBodyBase64}
              />
            </Card>
          )}
        </div>
        <Card
          title="Attempts"
          description={hasEarlier && `The latest ${events.length} events. The log has the others.`}
        >
          {events.length === 0 && <p className="muted">The log has no events of this message.</p>}
          <ol className="queue-events" aria-label="Events">
            {events.toReversed().map((event, i) => (
              <Event key={i} event={event} />
            ))}
          </ol>
        </Card>
      </div>
    </>
  );
}

function refreshMillisOf(history?: History): number | false {
  if (history && !isUnfinished(history.message)) {
    return false;
  }
  return (history?.message.nextDeliveryTime ?? 0) > Date.now() + REFRESH_MILLIS ? REFRESH_MILLIS : LIVE_REFRESH_MILLIS;
}

export function MessagePage({ id }: { id: string }): ReactNode {
  const { base } = useAddresses();
  const query = useQueueQuery<History>(
    ["message", id],
    async (queue, signal) => {
      // In this order, the events of a finished message are complete.
      const message = await queue.get<TrackedMessage>(
        `/meridian/messages/${segment(id)}`,
        { maxBodyBytes: SHOWN_BYTES },
        signal,
      );
      const page = await queue.page<LogEvent>(
        "/events",
        "events",
        { messageId: id, count: EVENTS_MAX, maxBodyBytes: 0 },
        signal,
      );
      return { message, events: page.items, hasEarlier: page.cursor !== undefined };
    },
    refreshMillisOf,
  );
  if (hasStatus(query.error, 404)) {
    return (
      <EmptyState
        icon={SearchX}
        title="No such message"
        action={<Link href={`${base}/messages`}>Go to the messages</Link>}
      >
        It may have finished and left the log.
      </EmptyState>
    );
  }
  return (
    <>
      {query.data?.message.dlqId === undefined ? (
        <BackLink href={`${base}/messages`}>All messages</BackLink>
      ) : (
        <BackLink href={`${base}/dead-letters`}>All dead letters</BackLink>
      )}
      <QueryView query={query} what="the message">
        {(history) => <Details history={history} />}
      </QueryView>
    </>
  );
}
