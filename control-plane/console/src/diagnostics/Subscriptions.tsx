// SPDX-License-Identifier: Apache-2.0
import { RefreshCw, X } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Form } from "react-aria-components";
import { useEventStream, type ServerEvent } from "../api/events";
import { fromEscaped, toEscaped } from "../lib/bytes";
import { Button, IconButton } from "../ui/Button";
import { BytesText, ESCAPES_HINT } from "../ui/BytesText";
import { Segmented, TextField } from "../ui/fields";
import { Badge, Card } from "../ui/layout";
import { messageOf } from "../ui/states";
import type { Entry } from "./log";
import { parsePubSubEvent, pathOf, type Subscription } from "./messages";
import { useRoute } from "./routes";

/** Each takes one of the six connections that a browser opens to a host. */
export const SUBSCRIPTIONS_MAX = 3;

const KINDS = [
  { value: "subscribe", label: "Channel" },
  { value: "psubscribe", label: "Pattern" },
] as const;

interface Handlers {
  onMessages: (entries: Entry[]) => void;
  onConfirmed: () => void;
  onRemove: (subscription: Subscription) => void;
}

function Item({
  subscription,
  onMessages,
  onConfirmed,
  onRemove,
}: Handlers & { subscription: Subscription }): ReactNode {
  const path = useRoute(`rest/${pathOf(subscription)}`);
  const [isOn, setOn] = useState(true);
  const [isConfirmed, setConfirmed] = useState(false);
  const [reason, setReason] = useState<string>();

  function receive(events: ServerEvent[]): void {
    const parsed = events.map(({ data }) => parsePubSubEvent(data, Date.now()));
    onMessages(parsed.flatMap((event) => (event.kind === "message" ? event.entry : [])));
    for (const event of parsed) {
      if (event.kind === "subscribed") {
        setConfirmed(true);
        onConfirmed();
      } else if (event.kind === "error") {
        setReason(event.reason);
      }
    }
  }

  const stream = useEventStream(isOn ? path : undefined, receive);
  if (stream.status === "ended") {
    setOn(false);
    setConfirmed(false);
    setReason(reason ?? stream.error?.message ?? "the node closed the connection");
  }
  const isLive = stream.status === "open" && isConfirmed;
  const name = toEscaped(subscription.name);
  return (
    <li>
      <div className="row">
        <span className="grow truncate">
          <BytesText bytes={subscription.name} />
        </span>
        {subscription.command === "psubscribe" && <Badge>pattern</Badge>}
        <span role="status">
          {isOn ? (
            <Badge tone={isLive ? "success" : "neutral"}>{isLive ? "Listening" : "Connecting"}</Badge>
          ) : (
            <Badge tone="danger">Ended</Badge>
          )}
        </span>
        {!isOn && (
          <IconButton
            icon={RefreshCw}
            label={`Subscribe to ${name} again`}
            onPress={() => {
              setReason(undefined);
              setOn(true);
            }}
          />
        )}
        <IconButton icon={X} label={`Unsubscribe from ${name}`} onPress={() => onRemove(subscription)} />
      </div>
      {reason && <p className="field-error wrap">{messageOf(reason)}</p>}
    </li>
  );
}

interface SubscriptionsProps extends Handlers {
  subscriptions: readonly Subscription[];
  onAdd: (subscription: Subscription) => void;
}

export function Subscriptions({ subscriptions, onAdd, ...handlers }: SubscriptionsProps): ReactNode {
  const [command, setCommand] = useState<Subscription["command"]>("subscribe");
  const [name, setName] = useState("");
  const isFull = subscriptions.length >= SUBSCRIPTIONS_MAX;
  const isPattern = command === "psubscribe";
  return (
    <Card title="Subscribe" actions={<Segmented label="Kind" options={KINDS} value={command} onChange={setCommand} />}>
      <Form
        className="row diagnostics-inline-form"
        onSubmit={(event) => {
          event.preventDefault();
          onAdd({ command, name: fromEscaped(name) });
          setName("");
        }}
      >
        <TextField
          className="grow"
          label={isPattern ? "Pattern to subscribe to" : "Channel to subscribe to"}
          isLabelHidden
          isMono
          placeholder={isPattern ? "orders.*" : "orders"}
          hint={
            isFull
              ? `At most ${SUBSCRIPTIONS_MAX} at a time. A pattern covers many channels.`
              : name.includes("\\") && ESCAPES_HINT
          }
          value={name}
          onChange={setName}
        />
        <Button type="submit" variant="primary" isDisabled={name === "" || isFull}>
          Subscribe
        </Button>
      </Form>
      {subscriptions.length > 0 && (
        <ul className="diagnostics-subscriptions" aria-label="Subscriptions">
          {subscriptions.map((subscription) => (
            <Item key={pathOf(subscription)} subscription={subscription} {...handlers} />
          ))}
        </ul>
      )}
    </Card>
  );
}
