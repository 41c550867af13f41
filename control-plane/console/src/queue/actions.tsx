// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import type { LucideIcon } from "lucide-react";
import { createContext, use, useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { Button, IconButton } from "../ui/Button";
import { Dialog, FormDialog } from "../ui/dialogs";
import { ChangeError } from "../ui/states";
import { toast } from "../ui/toast";
import { useQueue, useRefresh, type QueueClient } from "./QueueClient";

type Render = (onClose: () => void) => ReactNode;

const DialogContext = createContext<(render: Render) => void>(() => undefined);

/** Holds the open dialog, which must outlive the row that opened it: a refresh can remove any row. */
export function DialogHost({ children }: { children: ReactNode }): ReactNode {
  const [open, setOpen] = useState<{ render: Render }>();
  return (
    <DialogContext value={(render) => setOpen({ render })}>
      {children}
      {open?.render(() => setOpen(undefined))}
    </DialogContext>
  );
}

/** Resolves to the text that reports its success. */
type Change = (queue: QueueClient) => Promise<string>;

/** Runs a change, and then reloads the view, also after an error: the change may have been applied. */
export function useChange(): (change: Change) => Promise<void> {
  const queue = useQueue();
  const refresh = useRefresh();
  return async (change) => {
    try {
      toast(await change(queue));
    } finally {
      refresh();
    }
  };
}

interface Look {
  label: string;
  icon: LucideIcon;
  /** What a row's button acts on. It completes the label, of which only the icon is shown then. */
  subject?: string;
  isPrimary?: boolean;
}

/** Absent for a caller who may not write. */
function WriteButton(props: Look & { onPress: () => void; isPending?: boolean }): ReactNode {
  const { label, subject, isPrimary, ...button } = props;
  if (!useCaller().canWriteData) {
    return null;
  }
  return subject === undefined ? (
    <Button size="sm" variant={isPrimary ? "primary" : "secondary"} {...button}>
      {label}
    </Button>
  ) : (
    <IconButton label={`${label} ${subject}`} {...button} />
  );
}

export function DialogButton({ dialog, ...look }: Look & { dialog: Render }): ReactNode {
  const show = use(DialogContext);
  return <WriteButton {...look} onPress={() => show(dialog)} />;
}

/** Makes a change at once. */
export function ActionButton({ change, ...look }: Look & { change: Change }): ReactNode {
  const show = use(DialogContext);
  const apply = useChange();
  const mutation = useMutation({
    mutationFn: () => apply(change),
    onError: (error) =>
      show((onClose) => (
        <Dialog title={`${look.label} ${look.subject ?? ""}`} onClose={onClose}>
          <ChangeError error={error} />
          <CloseButton onClose={onClose} />
        </Dialog>
      )),
  });
  return <WriteButton {...look} isPending={mutation.isPending} onPress={() => mutation.mutate()} />;
}

interface ConfirmButtonProps extends Look {
  question: string;
  change: Change;
  isHarmless?: boolean;
  /** The consequences. */
  children: ReactNode;
}

/** Makes a change after a confirmation. */
export function ConfirmButton({ question, change, isHarmless, children, ...look }: ConfirmButtonProps): ReactNode {
  const apply = useChange();
  const dialog: Render = (onClose) => (
    <FormDialog
      title={question}
      submitLabel={look.label}
      isDestructive={!isHarmless}
      onSubmit={() => apply(change)}
      onClose={onClose}
    >
      <p className="wrap">{children}</p>
    </FormDialog>
  );
  return <DialogButton {...look} dialog={dialog} />;
}

export function CloseButton({ onClose }: { onClose: () => void }): ReactNode {
  return (
    <div className="row dialog-actions">
      <Button onPress={onClose}>Close</Button>
    </div>
  );
}
