// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { MemoryStick, Server, Timer } from "lucide-react";
import { useRef, useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useRedis } from "../api/redis";
import type { Bytes } from "../lib/bytes";
import { formatBytes, formatDuration } from "../lib/format";
import { Button } from "../ui/Button";
import { ChangeError, Notice } from "../ui/states";
import { toast } from "../ui/toast";
import { Countdown } from "../values/common/Countdown";
import { setTtl, type KeyFacts } from "./keyCommands";
import { TtlDialog } from "./keyDialogs";

const FRESH_MILLIS_MAX = 5000;

/** A key's memory and TTL, with the controls that change the TTL. */
export function KeyFactsBar(props: { name: Bytes; facts: KeyFacts; onChanged: () => void }): ReactNode {
  const { name, facts, onChanged } = props;
  const redis = useRedis();
  const { canWriteData } = useCaller();
  const [isSettingTtl, setSettingTtl] = useState(false);
  const buttons = useRef<HTMLDivElement>(null);
  const staleness = facts.stalenessMillis ?? 0;
  const persist = useMutation({
    mutationFn: () => setTtl(redis, name, undefined),
    onSuccess: () => {
      toast("Removed the TTL");
      // The pressed button is about to disappear.
      if (buttons.current?.contains(document.activeElement)) {
        buttons.current.querySelector("button")?.focus();
      }
    },
    onSettled: onChanged,
  });
  return (
    <>
      <div className="keys-facts">
        <dl>
          {facts.servedBy !== undefined && (
            <div className="wide-only">
              <dt>
                <Server aria-hidden /> Read from
              </dt>
              <dd>
                {facts.servedBy}
                {staleness > 0 && `, ≤ ${formatDuration(staleness)} stale`}
              </dd>
            </div>
          )}
          {facts.memoryBytes !== undefined && (
            <div>
              <dt>
                <MemoryStick aria-hidden /> Memory
              </dt>
              <dd>{formatBytes(facts.memoryBytes)}</dd>
            </div>
          )}
          <div>
            <dt>
              <Timer aria-hidden /> TTL
            </dt>
            <dd>
              {facts.expiresAt === undefined ? "None" : <Countdown key={facts.expiresAt} expiresAt={facts.expiresAt} />}
            </dd>
          </div>
        </dl>
        {canWriteData && (
          <div className="row" ref={buttons}>
            <Button
              size="sm"
              onPress={() => {
                persist.reset();
                setSettingTtl(true);
              }}
            >
              Set TTL
            </Button>
            {facts.expiresAt !== undefined && (
              <Button size="sm" isPending={persist.isPending} onPress={() => persist.mutate()}>
                Remove TTL
              </Button>
            )}
          </div>
        )}
      </div>
      {staleness > FRESH_MILLIS_MAX && (
        <Notice tone="warning">
          This may be out of date: {facts.servedBy} was up to {formatDuration(staleness)} behind. The database may have
          no leader, or this node may be cut off from it.
        </Notice>
      )}
      <ChangeError error={persist.error} />
      {isSettingTtl && <TtlDialog name={name} onChanged={onChanged} onClose={() => setSettingTtl(false)} />}
    </>
  );
}
