// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useRedis } from "../api/redis";
import { fromEscaped, type Bytes } from "../lib/bytes";
import { ESCAPES_HINT } from "../ui/BytesText";
import { FormDialog } from "../ui/dialogs";
import { Select, TextField } from "../ui/fields";
import { scoreProblem } from "../values/collections/sortedSet";
import { jsonProblem } from "../values/common/jsonSyntax";
import { NO_TTL, parseTtl } from "../values/common/ttl";
import { TtlField } from "../values/common/TtlField";
import { createKey, type FirstValue } from "./keyCommands";
import { KEY_TYPES, type KeyType } from "./keyTypes";

const VALUE_LABELS: Record<KeyType, string> = {
  string: "Value",
  hash: "Value",
  list: "First element",
  set: "First member",
  zset: "First member",
  stream: "Value",
  json: "Document",
};

/** The text is only checked, and sent as it was typed, so that long numbers stay exact. */
function jsonError(text: string): string | undefined {
  const problem = jsonProblem(text);
  return problem && `This is not JSON: ${problem}`;
}

export function NewKeyDialog(props: { onCreated: (name: Bytes) => void; onClose: () => void }): ReactNode {
  const redis = useRedis();
  const [name, setName] = useState("");
  const [type, setType] = useState<KeyType>("string");
  const [first, setFirst] = useState<FirstValue>({ value: "", field: "", score: "0" });
  const [ttl, setTtl] = useState(NO_TTL);
  const bind = (part: keyof FirstValue) => ({
    value: first[part],
    onChange: (text: string) => setFirst({ ...first, [part]: text }),
    isMono: true,
  });
  const create = async (): Promise<void> => {
    await createKey(redis, fromEscaped(name), type, first, parseTtl(ttl).millis);
    props.onCreated(fromEscaped(name));
  };
  return (
    <FormDialog title="New key" submitLabel="Create key" onSubmit={create} onClose={props.onClose}>
      <div className="field-pair">
        <TextField
          label="Name"
          placeholder="user:42"
          hint={ESCAPES_HINT}
          value={name}
          onChange={setName}
          isMono
          isRequired
          autoFocus
        />
        <Select label="Type" options={KEY_TYPES} value={type} onChange={setType} />
      </div>
      {(type === "hash" || type === "stream") && (
        <TextField label="First field" hint={ESCAPES_HINT} isRequired {...bind("field")} />
      )}
      {type === "zset" && <TextField label="Score" validate={(text) => scoreProblem(text.trim())} {...bind("score")} />}
      <TextField
        key={type}
        label={VALUE_LABELS[type]}
        rows={4}
        placeholder={type === "json" ? '{"name": "Ada"}' : undefined}
        validate={type === "json" ? jsonError : undefined}
        {...bind("value")}
      />
      <TtlField value={ttl} onChange={setTtl} />
    </FormDialog>
  );
}
