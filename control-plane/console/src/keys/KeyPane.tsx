// SPDX-License-Identifier: Apache-2.0
import { useQueryClient } from "@tanstack/react-query";
import { ArrowLeft, Ghost, RefreshCw, TextCursorInput, TimerOff, Trash2 } from "lucide-react";
import { useEffect, useEffectEvent, useMemo, useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { toEscaped, type Bytes } from "../lib/bytes";
import { Button, IconButton } from "../ui/Button";
import { BytesText } from "../ui/BytesText";
import { CopyButton } from "../ui/copy";
import { EmptyState, Notice, QueryView } from "../ui/states";
import { ValueView } from "../values/ValueView";
import { RenameDialog } from "./keyDialogs";
import { KeyFactsBar } from "./KeyFactsBar";
import { TypeBadge } from "./TypeBadge";
import { useKeyFacts } from "./useKeyFacts";

interface KeyPaneProps {
  /** Must not change; remount the pane for another key. */
  name: Bytes;
  /** Reports the key's type whenever it differs from the last report, or null if the key does not exist. */
  onSeen: (type: string | null) => void;
  onRenamed: (to: Bytes) => void;
  onDelete: () => void;
  onBack: () => void;
}

/** The right pane: one key's name, facts and value. */
export function KeyPane({ name, onSeen, onRenamed, onDelete, onBack }: KeyPaneProps): ReactNode {
  const id = useDatabase().database_id;
  const { canWriteData } = useCaller();
  const client = useQueryClient();
  const { query, last, hasExpired } = useKeyFacts(name);
  const [refreshes, setRefreshes] = useState(0);
  const [isRefreshing, setRefreshing] = useState(false);
  const [isRenaming, setRenaming] = useState(false);
  // An expired key's value stays on screen until a refresh, so that an edit in progress is not lost.
  const [isValueDropped, setValueDropped] = useState(false);
  const escapedName = useMemo(() => toEscaped(name), [name]);

  const seenType = query.data && query.data.type;
  const report = useEffectEvent(onSeen);
  useEffect(() => {
    if (seenType !== undefined) {
      report(seenType);
    }
  }, [seenType]);

  const reread = (): void => void query.refetch();

  async function refresh(): Promise<void> {
    setRefreshing(true);
    const { data, isError } = await query.refetch();
    setRefreshing(false);
    if (!isError) {
      client.removeQueries({ queryKey: ["database", id, "value"] });
      setRefreshes((count) => count + 1);
      setValueDropped(data === null);
    }
  }

  const shown = query.data ?? (hasExpired && !isValueDropped ? last : undefined);
  const checkAgain = (
    <Button icon={RefreshCw} isPending={isRefreshing} onPress={() => void refresh()}>
      Check again
    </Button>
  );
  const gone = hasExpired ? (
    <EmptyState icon={TimerOff} title="This key has expired" action={checkAgain}>
      Its TTL ran out. Choose another key from the list.
    </EmptyState>
  ) : (
    <EmptyState icon={Ghost} title={last ? "This key no longer exists" : "This key does not exist"} action={checkAgain}>
      It may have expired, or been deleted, renamed or evicted. A collection is deleted with its last element.
    </EmptyState>
  );

  return (
    <section className="card keys-pane keys-detail" aria-label="Selected key">
      <div className="keys-header">
        <div className="keys-title">
          <span className="keys-back">
            <IconButton icon={ArrowLeft} label="Back to the keys" onPress={onBack} />
          </span>
          {shown && <TypeBadge type={shown.type} />}
          <div className="keys-name">
            <h2 className="wrap">
              <BytesText bytes={name} />
            </h2>
            <CopyButton text={escapedName} what="the name" />
          </div>
          <div className="keys-actions">
            <IconButton
              icon={RefreshCw}
              label="Refresh the key"
              isPending={isRefreshing}
              onPress={() => void refresh()}
            />
            {canWriteData && query.data && (
              <>
                <IconButton icon={TextCursorInput} label="Rename the key" onPress={() => setRenaming(true)} />
                <IconButton icon={Trash2} label="Delete the key" onPress={onDelete} />
              </>
            )}
          </div>
        </div>
        {query.data && <KeyFactsBar name={name} facts={query.data} onChanged={reread} />}
        {shown && hasExpired && <Notice tone="warning">This key has expired. Below is its last known value.</Notice>}
      </div>
      <div className={shown ? "keys-value" : "keys-placeholder"}>
        <QueryView query={query} what="the key">
          {() =>
            shown ? (
              <ValueView key={`${shown.type} ${refreshes}`} name={name} type={shown.type} onChanged={reread} />
            ) : (
              gone
            )
          }
        </QueryView>
      </div>
      {isRenaming && <RenameDialog name={name} onRenamed={onRenamed} onClose={() => setRenaming(false)} />}
    </section>
  );
}
