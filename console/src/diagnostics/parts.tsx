// SPDX-License-Identifier: Apache-2.0
import type { UseQueryResult } from "@tanstack/react-query";
import { Lock } from "lucide-react";
import { Fragment, type ReactNode } from "react";
import { Button } from "../ui/Button";
import { CopyButton } from "../ui/copy";
import { Dialog } from "../ui/dialogs";
import { EmptyState, messageOf, Notice, QueryView } from "../ui/states";
import { isForbidden } from "./routes";

/** @param what completes "Their ... are not shown" */
export function MissingNodes({ nodes = [], what }: { nodes?: readonly string[]; what: string }): ReactNode {
  return (
    nodes.length > 0 && (
      <Notice tone="warning">
        No answer from <b>{nodes.join(", ")}</b>. {nodes.length === 1 ? "Its" : "Their"} {what} are not shown.
      </Notice>
    )
  );
}

export function Forbidden({ error }: { error: Error }): ReactNode {
  const isUserDenied = error.message.startsWith("NOPERM ");
  return (
    <EmptyState icon={Lock} title="Your credential does not allow this">
      {messageOf(error.message.replace(/^NOPERM /, ""))}
      {isUserDenied && " Sign in with a credential that may write, or allow the command with ACL SETUSER."}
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
      <dl className="diagnostics-facts">
        {Object.entries(facts).map(([name, value]) => (
          <Fragment key={name}>
            <dt className="muted">{name}</dt>
            <dd className="wrap">{value}</dd>
          </Fragment>
        ))}
      </dl>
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
