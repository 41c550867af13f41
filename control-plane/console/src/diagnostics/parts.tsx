// SPDX-License-Identifier: Apache-2.0
import type { UseQueryResult } from "@tanstack/react-query";
import { Lock } from "lucide-react";
import { type ReactNode } from "react";
import { Button } from "../ui/Button";
import { CopyButton } from "../ui/copy";
import { Dialog } from "../ui/dialogs";
import { Facts } from "../ui/Facts";
import { EmptyState, messageOf, QueryView } from "../ui/states";
import { isForbidden } from "./routes";

export function Forbidden({ error }: { error: Error }): ReactNode {
  const isUserDenied = error.message.startsWith("NOPERM ");
  return (
    <EmptyState icon={Lock} title="Your key or token does not allow this">
      {messageOf(error.message.replace(/^NOPERM /, ""))}
      {isUserDenied && " Sign in with one that may write, or allow the command with ACL SETUSER."}
    </EmptyState>
  );
}

/** A {@link QueryView} that explains a refusal, and then shows no earlier result. */
export function ListView<T>(props: {
  query: UseQueryResult<T>;
  what: string;
  children: (data: T) => ReactNode;
}): ReactNode {
  return isForbidden(props.query.error) ? <Forbidden error={props.query.error} /> : <QueryView {...props} />;
}

interface TextDialogProps {
  title: string;
  text: string;
  facts: Record<string, string>;
  onClose: () => void;
}

/** A command or a message that may be too long for its row. */
export function TextDialog({ title, text, facts, onClose }: TextDialogProps): ReactNode {
  return (
    <Dialog title={title} isWide onClose={onClose}>
      <Facts facts={Object.entries(facts)} />
      <div className="copy-field diagnostics-text">
        <code className="grow wrap">{text}</code>
        <CopyButton text={text} what={`the ${title.toLowerCase()}`} />
      </div>
      <div className="row dialog-actions">
        <Button onPress={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}
