// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useRedis } from "../api/redis";
import { asNumber } from "../api/resp";
import { equalBytes, fromEscaped, toEscaped, type Bytes } from "../lib/bytes";
import { BytesText, ESCAPES_HINT } from "../ui/BytesText";
import { ConfirmDialog, FormDialog } from "../ui/dialogs";
import { Checkbox, TextField } from "../ui/fields";
import { toast } from "../ui/toast";
import { NO_TTL, parseTtl } from "../values/common/ttl";
import { TtlField } from "../values/common/TtlField";
import { renameKey, setTtl } from "./keyCommands";

interface KeyDialogProps {
  name: Bytes;
  onClose: () => void;
}

export function Quoted({ name }: { name: Bytes }): ReactNode {
  return (
    <p className="keys-quoted wrap">
      <BytesText bytes={name} />
    </p>
  );
}

export function RenameDialog({ name, onRenamed, onClose }: KeyDialogProps & { onRenamed: (to: Bytes) => void }) {
  const redis = useRedis();
  const [text, setText] = useState(() => toEscaped(name));
  // Replacing is offered only for a name that turned out to be taken, and the consent ends when the name changes.
  const [conflict, setConflict] = useState<{ text: string; replaces: boolean }>();
  const isTaken = conflict?.text === text;
  const replaces = isTaken && conflict.replaces;
  const target = fromEscaped(text);
  const rename = async (): Promise<void> => {
    if (!(await renameKey(redis, name, target, replaces))) {
      setConflict({ text, replaces: false });
      throw new Error("A key with this name already exists. Choose another name, or replace that key.");
    }
    toast("Renamed the key");
    onRenamed(target);
  };
  return (
    <FormDialog
      title="Rename key"
      submitLabel={replaces ? "Replace" : "Rename"}
      isDestructive={replaces}
      isSubmitDisabled={equalBytes(name, target)}
      onSubmit={rename}
      onClose={onClose}
    >
      <TextField label="New name" hint={ESCAPES_HINT} value={text} onChange={setText} isMono isRequired autoFocus />
      {isTaken && (
        <Checkbox
          label="Replace the existing key"
          hint="Its value is lost."
          isSelected={replaces}
          onChange={(isSelected) => setConflict({ text, replaces: isSelected })}
        />
      )}
    </FormDialog>
  );
}

export function TtlDialog({ name, onChanged, onClose }: KeyDialogProps & { onChanged: () => void }): ReactNode {
  const redis = useRedis();
  const [ttl, setInput] = useState(NO_TTL);
  const { millis } = parseTtl(ttl);
  return (
    <FormDialog
      title="Set TTL"
      submitLabel="Set TTL"
      isSubmitDisabled={millis === undefined}
      onSubmit={async () => {
        await setTtl(redis, name, millis);
        toast("Changed the TTL");
        onChanged();
      }}
      onClose={onClose}
    >
      <p className="muted">The key is deleted when this time has passed.</p>
      <TtlField value={ttl} onChange={setInput} isRequired />
    </FormDialog>
  );
}

export function DeleteKeyDialog({ name, onDeleted, onClose }: KeyDialogProps & { onDeleted: () => void }): ReactNode {
  const redis = useRedis();
  const remove = async (): Promise<void> => {
    const count = asNumber(await redis.write(["UNLINK", name]));
    toast(count === 0 ? "This key no longer exists" : "Deleted the key");
    onDeleted();
  };
  return (
    <ConfirmDialog title="Delete this key?" submitLabel="Delete key" onSubmit={remove} onClose={onClose}>
      <Quoted name={name} />
      <p>This cannot be undone.</p>
    </ConfirmDialog>
  );
}
