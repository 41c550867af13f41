// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { fromText, toLossyText, type Bytes } from "../../lib/bytes";
import { Button } from "../../ui/Button";
import { Dialog } from "../../ui/dialogs";
import { TextField } from "../../ui/fields";
import { QueryView } from "../../ui/states";
import { EDITABLE_BYTES } from "../bytes/draft";
import { BytesDialog } from "../bytes/ElementCell";
import { useValue } from "../common/context";
import { ChangeDialog, EditDialog, RemoveDialog } from "../common/dialogs";
import { formatJson, jsonProblem, type JsonNode } from "../common/jsonSyntax";
import { addAt, editAt, readText, removeAt } from "./commands";

const PREVIEW_BYTES = 400;
const TITLE_CHARS = 80;

interface NodeProps {
  path: string;
  node: JsonNode;
}

function shortened(path: string): string {
  return path.length > TITLE_CHARS ? `…${path.slice(-TITLE_CHARS)}` : path;
}

function Preview({ text }: { text: Bytes }): ReactNode {
  return <code>{toLossyText(text.subarray(0, PREVIEW_BYTES)) + (text.length > PREVIEW_BYTES ? "…" : "")}</code>;
}

/** Supplies a value's text, which a large one has to load first. */
function WithText({ path, node, children }: NodeProps & { children: (text: Bytes) => ReactNode }): ReactNode {
  const { target, closeDialog } = useValue();
  const query = useQuery({
    // Not below the value's own key: a refresh must not replace what an open editor compares with.
    queryKey: ["database", target.redis.databaseId, "draft", useId()],
    queryFn: async ({ signal }) => {
      const text = node.text === undefined ? await readText(target, path, signal) : fromText(node.text);
      if (text === undefined) {
        throw new Error("It was removed meanwhile.");
      }
      return text;
    },
    initialData: () => (node.text === undefined ? undefined : fromText(node.text)),
    staleTime: "static",
    gcTime: 0,
  });
  const close = (): void => closeDialog(query.isError);
  return query.data === undefined ? (
    <Dialog title={shortened(path)} onClose={close}>
      <QueryView query={query} what="the value">
        {() => null}
      </QueryView>
      <div className="row dialog-actions">
        <Button onPress={close}>Close</Button>
      </div>
    </Dialog>
  ) : (
    children(query.data)
  );
}

interface JsonFieldProps {
  value: string;
  onChange: (value: string) => void;
  rows: number;
  autoFocus: boolean;
}

function JsonField(props: JsonFieldProps): ReactNode {
  return (
    <TextField
      {...props}
      label="Value as JSON"
      isMono
      isRequired
      hint="Strings need double quotes. Integers are exact up to 64 bits; other numbers are stored as 64-bit floats."
    />
  );
}

/** Checked on submitting, since text is rarely valid while it is being typed. */
function checked(json: string): string {
  const problem = jsonProblem(json);
  if (problem !== undefined) {
    throw new Error(`This is not valid JSON: ${problem}`);
  }
  return json;
}

function Editor({ path, text }: { path: string; text: Bytes }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(() => formatJson(toLossyText(text)));
  const [rows] = useState(() => Math.min(Math.max(draft.split("\n").length, 3), 16));
  return (
    <EditDialog
      title={`Edit ${shortened(path)}`}
      seen={text}
      save={(expected) => editAt(target, path, expected, checked(draft))}
      conflict={{ reload: () => readText(target, path), show: (current) => <Preview text={current} /> }}
    >
      <JsonField value={draft} onChange={setDraft} rows={rows} autoFocus />
    </EditDialog>
  );
}

/** Edits a value, or only shows it if it is too large or the caller may not write. */
export function OpenNodeDialog({ path, node }: NodeProps): ReactNode {
  const { canWrite, closeDialog } = useValue();
  return (
    <WithText path={path} node={node}>
      {(text) =>
        canWrite && text.length <= EDITABLE_BYTES ? (
          <Editor path={path} text={text} />
        ) : (
          <BytesDialog
            title={canWrite ? `${shortened(path)} is too large to edit as a whole` : shortened(path)}
            bytes={text}
            onClose={() => closeDialog(false)}
          />
        )
      }
    </WithText>
  );
}

export function RemoveNodeDialog({ path, node }: NodeProps): ReactNode {
  const { target } = useValue();
  return (
    <WithText path={path} node={node}>
      {(text) => (
        <RemoveDialog noun="value" onSubmit={() => removeAt(target, path, text)}>
          <p className="mono muted">{shortened(path)}</p>
          <Preview text={text} />
        </RemoveDialog>
      )}
    </WithText>
  );
}

export function AddNodeDialog({ path, node }: NodeProps): ReactNode {
  const { target } = useValue();
  const [name, setName] = useState("");
  const [draft, setDraft] = useState("");
  const isObject = node.kind === "object";
  return (
    <ChangeDialog
      title={`${isObject ? "Add a member" : "Append an element"} to ${shortened(path)}`}
      submitLabel="Add"
      done="Added the value"
      isWide
      onSubmit={() => addAt(target, path, isObject ? name : undefined, checked(draft))}
    >
      {isObject && <TextField label="Name" isMono autoFocus value={name} onChange={setName} />}
      <JsonField value={draft} onChange={setDraft} rows={5} autoFocus={!isObject} />
    </ChangeDialog>
  );
}
