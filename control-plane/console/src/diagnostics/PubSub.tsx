// SPDX-License-Identifier: Apache-2.0
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { Radio, Send } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Form } from "react-aria-components";
import { useCaller } from "../api/caller";
import { useRedis } from "../api/redis";
import { asNumber } from "../api/resp";
import { fromEscaped } from "../lib/bytes";
import { plural } from "../lib/format";
import { Button } from "../ui/Button";
import { ESCAPES_HINT } from "../ui/BytesText";
import { TextField } from "../ui/fields";
import { Card } from "../ui/layout";
import { ChangeError, EmptyState } from "../ui/states";
import { Channels, channelsKey } from "./Channels";
import { useLiveLog } from "./log";
import { LogTable } from "./LogTable";
import { pathOf, type Subscription } from "./messages";
import { Subscriptions, SUBSCRIPTIONS_MAX } from "./Subscriptions";

const COLUMNS = { source: "Channel", detail: "Size", text: "Message" };

function Publish(): ReactNode {
  const redis = useRedis();
  const [channel, setChannel] = useState("");
  const [message, setMessage] = useState("");
  const publish = useMutation({
    mutationFn: async () => asNumber(await redis.write(["PUBLISH", fromEscaped(channel), message])),
  });
  return (
    <Card
      title="Publish"
      actions={
        <span className="muted small" role="status">
          {publish.data !== undefined && `Sent to ${plural(publish.data, "subscriber")}.`}
        </span>
      }
    >
      <Form
        className="row diagnostics-publish"
        onSubmit={(event) => {
          event.preventDefault();
          if (!publish.isPending) {
            publish.mutate();
          }
        }}
      >
        <TextField label="Channel" isMono value={channel} onChange={setChannel} />
        <TextField label="Message" isMono rows={1} value={message} onChange={setMessage} />
        <Button type="submit" icon={Send} isPending={publish.isPending} isDisabled={channel === ""}>
          Publish
        </Button>
      </Form>
      {channel.includes("\\") && <p className="field-hint">In the channel, {ESCAPES_HINT}</p>}
      <ChangeError error={publish.error} />
    </Card>
  );
}

export function PubSub(): ReactNode {
  const { databaseId } = useRedis();
  const { canWriteData } = useCaller();
  const queries = useQueryClient();
  const log = useLiveLog();
  const [subscriptions, setSubscriptions] = useState<readonly Subscription[]>([]);

  const canAdd = (wanted: Subscription): boolean =>
    subscriptions.length < SUBSCRIPTIONS_MAX && subscriptions.every((each) => pathOf(each) !== pathOf(wanted));
  const add = (wanted: Subscription): void =>
    setSubscriptions(canAdd(wanted) ? [...subscriptions, wanted] : subscriptions);
  const isSubscribed = subscriptions.length > 0;

  return (
    <div className="diagnostics-pubsub">
      <div className="stack">
        <Subscriptions
          subscriptions={subscriptions}
          onAdd={add}
          onRemove={(removed) => setSubscriptions(subscriptions.filter((each) => each !== removed))}
          onMessages={log.add}
          onConfirmed={() => void queries.invalidateQueries({ queryKey: channelsKey(databaseId) })}
        />
        <Channels
          canSubscribe={(name) => canAdd({ command: "subscribe", name })}
          onSubscribe={(name) => add({ command: "subscribe", name })}
        />
      </div>
      <div className="stack">
        {canWriteData && <Publish />}
        <Card title="Messages" description="Newest first, with the time at which they arrived here." isFlush>
          <LogTable log={log} columns={COLUMNS}>
            <EmptyState icon={Radio} title={isSubscribed ? "Waiting for messages" : "No subscriptions"}>
              {isSubscribed
                ? "Messages are not stored, so only those published from now on appear, and none while this tab is hidden."
                : "Subscribe to a channel, or to the pattern * for all messages."}
            </EmptyState>
          </LogTable>
        </Card>
      </div>
    </div>
  );
}
