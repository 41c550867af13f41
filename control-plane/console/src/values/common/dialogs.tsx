// SPDX-License-Identifier: Apache-2.0
import { useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { FormDialog } from "../../ui/dialogs";
import { toast } from "../../ui/toast";
import { ConflictError } from "./changes";
import { useValue } from "./context";

interface ChangeDialogProps {
  title: string;
  submitLabel: string;
  /** The confirmation after a success. */
  done: string;
  onSubmit: () => Promise<unknown>;
  isDestructive?: boolean;
  isWide?: boolean;
  children: ReactNode;
}

/** Enter alone adds a line in a text area. */
function submitOnControlEnter(event: KeyboardEvent<HTMLElement>): void {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
    event.preventDefault();
    event.currentTarget.closest("form")?.requestSubmit();
  }
}

/** A form that changes the open value. The view is reloaded only once it closes, since the key may be gone by then. */
export function ChangeDialog({ done, onSubmit, children, ...dialog }: ChangeDialogProps): ReactNode {
  const { closeDialog } = useValue();
  const hasSubmitted = useRef(false);
  const submit = async (): Promise<void> => {
    hasSubmitted.current = true;
    await onSubmit();
    toast(done);
  };
  return (
    <FormDialog {...dialog} onSubmit={submit} onClose={() => closeDialog(hasSubmitted.current)}>
      <div className="stack" onKeyDown={submitOnControlEnter}>
        {children}
      </div>
    </FormDialog>
  );
}

interface RemoveDialogProps {
  /** Such as "field". */
  noun: string;
  onSubmit: () => Promise<unknown>;
  /** Identifies what is removed. */
  children: ReactNode;
}

export function RemoveDialog({ noun, onSubmit, children }: RemoveDialogProps): ReactNode {
  return (
    <ChangeDialog
      title={`Remove this ${noun}?`}
      submitLabel="Remove"
      done={`Removed the ${noun}`}
      isDestructive
      onSubmit={onSubmit}
    >
      <div className="value-quote">{children}</div>
      <p className="muted">This cannot be undone.</p>
    </ChangeDialog>
  );
}

interface EditDialogProps<T> {
  title: string;
  /** What the user started from. */
  seen: T;
  /** Writes the draft if the stored value is still `expected`. */
  save: (expected: T) => Promise<unknown>;
  /** Lets the user see what replaced `seen`, and overwrite that. */
  conflict?: { reload: () => Promise<T | undefined>; show: (current: T) => ReactNode };
  children: ReactNode;
}

/** An edit that compares before it writes. After a conflict the draft stays. */
export function EditDialog<T>({ seen, save, conflict, children, ...dialog }: EditDialogProps<T>): ReactNode {
  const [current, setCurrent] = useState<T>();
  const submit = async (): Promise<void> => {
    try {
      await save(current ?? seen);
    } catch (error) {
      if (error instanceof ConflictError) {
        // If this read fails, the conflict is still the error to show, and the next attempt reads again.
        setCurrent(error.conflict === "changed" ? await conflict?.reload().catch(() => undefined) : undefined);
      }
      throw error;
    }
  };
  return (
    <ChangeDialog
      {...dialog}
      isWide
      done="Saved"
      submitLabel={current === undefined ? "Save" : "Overwrite"}
      isDestructive={current !== undefined}
      onSubmit={submit}
    >
      {children}
      {current !== undefined && (
        <div className="field">
          <label>Stored now</label>
          <div className="value-quote" role="group" aria-label="Stored now" tabIndex={0}>
            {conflict?.show(current)}
          </div>
        </div>
      )}
    </ChangeDialog>
  );
}
