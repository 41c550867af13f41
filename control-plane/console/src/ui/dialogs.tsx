// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState, type ReactNode } from "react";
import { Dialog as AriaDialog, Form, Heading, Modal, ModalOverlay } from "react-aria-components";
import { Button } from "./Button";
import { TextField } from "./fields";
import { ChangeError, Notice } from "./states";

interface DialogProps {
  title: string;
  onClose: () => void;
  isWide?: boolean;
  children?: ReactNode;
}

/**
 * React Aria restores the focus in the next frame. After a close that no input event caused, such as a finished request,
 * the page can still be inert then, and the focus is lost.
 */
function useFocusRestoration(): void {
  const [opener] = useState(() => document.activeElement);
  useEffect(() => {
    const restore = (): void => {
      if (document.activeElement === document.body && opener instanceof HTMLElement) {
        opener.focus({ preventScroll: true });
      }
    };
    // A microtask runs after the other clean-ups, of which one makes the page interactive again.
    return () => queueMicrotask(restore);
  }, [opener]);
}

/** Open for as long as it is rendered. A click outside does not close it, so that no input is lost by accident. */
export function Dialog({ title, onClose, isWide, children }: DialogProps): ReactNode {
  useFocusRestoration();
  return (
    <ModalOverlay className="backdrop" isOpen onOpenChange={onClose}>
      <Modal className={isWide ? "card dialog wide" : "card dialog"}>
        <AriaDialog className="stack">
          <Heading slot="title">{title}</Heading>
          {children}
        </AriaDialog>
      </Modal>
    </ModalOverlay>
  );
}

interface FormDialogProps extends DialogProps {
  submitLabel: string;
  /** The dialog closes if this succeeds. Otherwise it shows the error and keeps its input. */
  onSubmit: () => Promise<unknown>;
  isDestructive?: boolean;
  isSubmitDisabled?: boolean;
}

export function FormDialog(props: FormDialogProps): ReactNode {
  const { submitLabel, onSubmit, isDestructive, isSubmitDisabled, children, ...dialog } = props;
  const submit = useMutation({ mutationFn: onSubmit });
  const [draft, setDraft] = useState<"none" | "typed" | "warned">("none");
  const onEscape = (): void => (draft === "typed" ? setDraft("warned") : dialog.onClose());
  return (
    <Dialog {...dialog} onClose={() => submit.isPending || onEscape()}>
      <div onInput={() => setDraft("typed")}>
        <Form
          className="stack"
          onSubmit={(event) => {
            event.preventDefault();
            // React bubbles the event to a form that contains this dialog.
            event.stopPropagation();
            if (!submit.isPending && !isSubmitDisabled) {
              submit.mutate(undefined, { onSuccess: dialog.onClose });
            }
          }}
        >
          {children}
          <ChangeError error={submit.error} />
          {draft === "warned" && (
            <div role="alert">
              <Notice tone="warning">Press Esc again to discard your changes.</Notice>
            </div>
          )}
          <div className="row dialog-actions">
            <Button onPress={dialog.onClose} isDisabled={submit.isPending}>
              Cancel
            </Button>
            <Button
              type="submit"
              variant={isDestructive ? "danger" : "primary"}
              isPending={submit.isPending}
              isDisabled={isSubmitDisabled}
            >
              {submitLabel}
            </Button>
          </div>
        </Form>
      </div>
    </Dialog>
  );
}

/** Confirms a destructive action. With `phrase`, the user must type that first. */
export function ConfirmDialog({ phrase, children, ...dialog }: FormDialogProps & { phrase?: string }): ReactNode {
  const [typed, setTyped] = useState("");
  return (
    <FormDialog isDestructive isSubmitDisabled={phrase !== undefined && typed !== phrase} {...dialog}>
      {children}
      {phrase !== undefined && (
        <TextField label={`Type “${phrase}” to confirm`} value={typed} onChange={setTyped} autoFocus />
      )}
    </FormDialog>
  );
}
