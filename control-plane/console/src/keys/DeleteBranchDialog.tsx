// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef, useState, type ReactNode } from "react";
import { Form } from "react-aria-components";
import { useRedis } from "../api/redis";
import { fromLatin1 } from "../lib/bytes";
import { plural } from "../lib/format";
import { whenVisible } from "../lib/visibility";
import { Button } from "../ui/Button";
import { Dialog } from "../ui/dialogs";
import { TextField } from "../ui/fields";
import { messageOf, Notice } from "../ui/states";
import { toast } from "../ui/toast";
import { deleteBranch, type Deletion } from "./deleteBranch";
import { percentScanned } from "./KeyCursor";
import { Quoted } from "./keyDialogs";
import type { Name } from "./keyList";
import type { BranchRow } from "./tree";

const PHRASE = "delete";

interface DeleteBranchDialogProps {
  branch: BranchRow;
  /** The number of keys in the database. */
  total?: number;
  onRemoved: (names: readonly Name[]) => void;
  onEnded: (deletion: Deletion) => void;
  onClose: () => void;
}

function Report({ deletion, total }: { deletion: Deletion; total?: number }): ReactNode {
  const deleted = plural(deletion.deleted, "key");
  if (deletion.status === "running") {
    const percent = total === undefined ? undefined : percentScanned(deletion.examined, total);
    return (
      <>
        <progress className="keys-progress" aria-label="Share of the database scanned" max={100} value={percent} />
        <p>Deleted {deleted} so far. Keep this tab in front: the deletion pauses while it is hidden.</p>
      </>
    );
  }
  return deletion.status === "failed" ? (
    <Notice tone="danger">
      Failed after deleting {deleted}. {messageOf(deletion.error)}{" "}
      {deletion.inDoubt > 0 && `Up to ${plural(deletion.inDoubt, "more key")} may have been deleted. `}
      The rest of the branch is still there.
    </Notice>
  ) : (
    <div role="status">
      <Notice tone="warning">Stopped after deleting {deleted}. The rest of the branch is still there.</Notice>
    </div>
  );
}

export function DeleteBranchDialog({ branch, total, onRemoved, onEnded, onClose }: DeleteBranchDialogProps): ReactNode {
  const redis = useRedis();
  const [typed, setTyped] = useState("");
  const [deletion, setDeletion] = useState<Deletion>();
  const [totalAtStart, setTotalAtStart] = useState(total);
  const abort = useRef<AbortController>(undefined);
  const isRunning = deletion?.status === "running";
  useEffect(() => () => abort.current?.abort("left"), []);

  async function start(): Promise<void> {
    abort.current = new AbortController();
    const { signal } = abort.current;
    const earlier = deletion?.deleted ?? 0;
    const withEarlier = (next: Deletion): Deletion => ({ ...next, deleted: earlier + next.deleted });
    setTotalAtStart(total);
    setDeletion({ status: "running", deleted: earlier, examined: 0, inDoubt: 0 });
    const result = await deleteBranch(redis, branch.name, {
      signal,
      whenVisible,
      onProgress: (progress, removed) => {
        setDeletion(withEarlier(progress));
        if (removed.length > 0 && signal.reason !== "left") {
          onRemoved(removed);
        }
      },
    }).then(withEarlier);
    onEnded(result);
    if (result.status === "complete") {
      toast(`Deleted ${plural(result.deleted, "key")}`);
      onClose();
    } else if (signal.reason === "left") {
      toast(`The deletion stopped after at least ${plural(result.deleted, "key")}, because you left.`, "warning");
    } else {
      setDeletion(result);
    }
  }

  const dismiss = (): void => (isRunning ? abort.current?.abort() : onClose());
  return (
    <Dialog title="Delete this branch?" onClose={dismiss}>
      <Form
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          if (typed === PHRASE && !isRunning) {
            void start();
          }
        }}
      >
        <p>This deletes every key whose name starts with:</p>
        <Quoted name={fromLatin1(branch.name)} />
        <p>
          The list shows {plural(branch.count, "such key")}.{" "}
          <strong>Keys that are not loaded yet, or that a filter hides, are deleted too.</strong> This cannot be undone.
        </p>
        <TextField
          label={`Type “${PHRASE}” to confirm`}
          value={typed}
          onChange={setTyped}
          isReadOnly={deletion !== undefined}
          autoFocus
        />
        {deletion && <Report deletion={deletion} total={totalAtStart} />}
        <div className="row dialog-actions">
          <Button onPress={dismiss}>{isRunning ? "Stop" : deletion ? "Close" : "Cancel"}</Button>
          <Button type="submit" variant="danger" isPending={isRunning} isDisabled={typed !== PHRASE}>
            {deletion && !isRunning ? "Delete the rest" : "Delete branch"}
          </Button>
        </div>
      </Form>
    </Dialog>
  );
}
