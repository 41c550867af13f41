// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Select, TextField } from "../../ui/fields";
import { parseTtl, TTL_UNITS, type TtlInput } from "./ttl";

interface TtlFieldProps {
  value: TtlInput;
  onChange: (value: TtlInput) => void;
  isRequired?: boolean;
  hint?: string;
  /** The value is a stored TTL, which may be longer than one can enter. */
  isStored?: boolean;
}

export function TtlField({ value, onChange, isRequired, hint, isStored }: TtlFieldProps): ReactNode {
  return (
    <div className="field-pair">
      <TextField
        label={isRequired ? "Expires in" : "Expires in (optional)"}
        placeholder={isRequired ? undefined : "Never"}
        inputMode="decimal"
        value={value.amount}
        onChange={(amount) => onChange({ ...value, amount })}
        hint={hint}
        error={isStored ? undefined : parseTtl(value).error}
        isRequired={isRequired}
        autoFocus={isRequired}
      />
      <Select label="Unit" options={TTL_UNITS} value={value.unit} onChange={(unit) => onChange({ ...value, unit })} />
    </div>
  );
}
