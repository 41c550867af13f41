// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Select, TextField } from "../ui/fields";
import { headersProblem, type Draft } from "./draft";

const METHODS = ["POST", "GET", "PUT", "PATCH", "DELETE"].map((method) => ({ value: method, label: method }));

interface DraftFieldsProps {
  draft: Draft;
  onChange: (draft: Draft) => void;
  /** Shown after the destination. */
  children?: ReactNode;
}

export function DraftFields({ draft, onChange, children }: DraftFieldsProps): ReactNode {
  const bind = (name: keyof Draft) => ({
    value: draft[name],
    onChange: (value: string) => onChange({ ...draft, [name]: value }),
  });
  return (
    <>
      <div className="field-pair">
        <TextField
          label="Destination"
          placeholder="https://example.com/api/ship"
          hint="A URL, or the name of a URL group."
          isMono
          isRequired
          autoFocus
          {...bind("destination")}
        />
        <Select label="Method" options={METHODS} {...bind("method")} />
      </div>
      {children}
      <TextField label="Body" rows={4} isMono {...bind("body")} />
      <TextField
        label="Headers"
        rows={2}
        isMono
        hint="One a line. The destination receives them."
        error={headersProblem(draft.headers)}
        {...bind("headers")}
      />
      <div className="grid queue-options">
        <TextField label="Delay" placeholder="Such as 30s or 2h" {...bind("delay")} />
        <TextField label="Retries" placeholder="3" inputMode="numeric" {...bind("retries")} />
        <TextField label="FIFO queue" placeholder="None" {...bind("queue")} />
        <TextField label="Label" placeholder="None" {...bind("label")} />
      </div>
    </>
  );
}
