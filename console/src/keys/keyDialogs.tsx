// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useRedis } from "../api/redis";
import { asNumber } from "../api/resp";
import { equalBytes, fromEscaped, toEscaped, type Bytes } from "../lib/bytes";
import { BytesText } from "../ui/BytesText";
import { ConfirmDialog, FormDialog } from "../ui/dialogs";
import { Checkbox, TextField } from "../ui/fields";
import { toast } from "../ui/toast";
import { setTtl } from "./keyCommands";
import { NO_TTL, parseTtl } from "./ttl";
import { TtlField } from "./TtlField";

export const NAME_HINT = "Write any byte as \\xHH, and a backslash as \\\\.";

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
    if (replaces) {
      await redis.write(["RENAME", name, target]);
    } else if (asNumber(await redis.write(["RENAMENX", name, target])) === 0) {
      setConflict({ text, replaces: false });
      throw new Error("A key with this name already exists. Choose another name, or replace that key.");
    }
    toast("Key renamed");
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
      <TextField label="New name" hint={NAME_HINT} value={text} onChange={setText} isMono isRequired autoFocus />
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
      onSubmit={() => setTtl(redis, name, millis).then(onChanged)}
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
    toast(count === 0 ? "The key was already gone" : "Key deleted");
    onDeleted();
  };
  return (
    <ConfirmDialog title="Delete this key?" submitLabel="Delete key" onSubmit={remove} onClose={onClose}>
      <Quoted name={name} />
      <p>This cannot be undone.</p>
    </ConfirmDialog>
  );
}
