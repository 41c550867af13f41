// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { Upload } from "lucide-react";
import { useState, type ReactNode } from "react";
import { FileTrigger } from "react-aria-components";
import { formatBytes } from "../../lib/format";
import { Button } from "../../ui/Button";
import { ESCAPES_HINT } from "../../ui/BytesText";
import { Segmented, TextField, type Option } from "../../ui/fields";
import { ChangeError, Notice } from "../../ui/states";
import { bytesOf, draftOf, problemOf, type Draft, type Notation, type TypedDraft } from "./draft";
import { draftOfFile } from "./files";

const NOTATIONS: Option<Notation>[] = [
  { value: "text", label: "Text" },
  { value: "escaped", label: "Escaped" },
  { value: "hex", label: "Hex" },
];

interface DraftFieldProps {
  label: string;
  draft: Draft;
  onChange: (draft: Draft) => void;
  rows?: number;
  autoFocus?: boolean;
}

export function FileButton({ label, onChange }: { label: string; onChange: (draft: Draft) => void }): ReactNode {
  const read = useMutation({ mutationFn: draftOfFile, onSuccess: (draft) => onChange(draft) });
  return (
    <>
      <FileTrigger onSelect={(files) => files?.[0] && read.mutate(files[0])}>
        <Button size="sm" icon={Upload} isPending={read.isPending}>
          {label}
        </Button>
      </FileTrigger>
      <ChangeError error={read.error} />
    </>
  );
}

function hintOf(draft: TypedDraft): string | undefined {
  if (draft.notation === "escaped") {
    return ESCAPES_HINT;
  }
  return draft.lineEnd === "\r\n" ? "Line breaks are saved as CR LF, as in the stored value." : undefined;
}

/** Edits any bytes, as text, with escapes or in hex. */
export function DraftField({ label, draft, onChange, rows = 8, autoFocus }: DraftFieldProps): ReactNode {
  const [isTextRefused, setTextRefused] = useState(false);
  if (draft.notation === "opaque") {
    const size = formatBytes(draft.bytes.length);
    return (
      <div className="field" role="group" aria-label={label}>
        <label>{label}</label>
        <Notice>
          {draft.fileName === undefined
            ? `At ${size}, this is too large to edit here. You can replace it with a file.`
            : `The content of ${draft.fileName} (${size}).`}
        </Notice>
        <div className="row">
          <FileButton label="Choose a file" onChange={onChange} />
        </div>
      </div>
    );
  }
  const problem = problemOf(draft);
  const convert = (notation: Notation): void => {
    const converted = draftOf(bytesOf(draft), notation);
    setTextRefused(converted.notation !== notation);
    onChange(converted);
  };
  return (
    <div className="value-draft">
      <TextField
        label={label}
        isMono
        rows={rows}
        autoFocus={autoFocus}
        value={draft.text}
        onChange={(text) => onChange({ ...draft, text })}
        error={problem}
        hint={isTextRefused ? `Plain text cannot show all of these bytes. ${ESCAPES_HINT}` : hintOf(draft)}
      />
      <Segmented
        label="Notation"
        options={NOTATIONS}
        value={draft.notation}
        onChange={convert}
        isDisabled={problem !== undefined}
      />
    </div>
  );
}
