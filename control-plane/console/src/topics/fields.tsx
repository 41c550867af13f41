// SPDX-License-Identifier: Apache-2.0
import { useMemo, type ReactNode } from "react";
import { Select, TextField } from "../ui/fields";
import { isOffset } from "./records";

interface PartitionSelectProps {
  count: number;
  /** The label of the option that stands for no particular partition. */
  unset: string;
  isLabelHidden?: boolean;
  value?: number;
  onChange: (partition?: number) => void;
}

export function PartitionSelect({ count, unset, isLabelHidden, value, onChange }: PartitionSelectProps): ReactNode {
  const options = useMemo(
    () => [
      { value: "", label: unset },
      ...Array.from({ length: count }, (_, index) => ({ value: String(index), label: `Partition ${index}` })),
    ],
    [count, unset],
  );
  return (
    <Select
      label="Partition"
      isLabelHidden={isLabelHidden}
      options={options}
      value={String(value ?? "")}
      onChange={(chosen) => onChange(chosen === "" ? undefined : Number(chosen))}
    />
  );
}

export type Place = "offset" | "time";

/** What the API takes for a typed offset or local time, unless that is incomplete or invalid. */
export function parsePlace(place: Place, text: string): { offset: string } | { timestamp: number } | undefined {
  if (place === "offset") {
    return isOffset(text.trim()) ? { offset: text.trim() } : undefined;
  }
  const timestamp = Date.parse(text);
  return timestamp >= 0 ? { timestamp } : undefined;
}

interface PlaceFieldProps {
  place: Place;
  isLabelHidden?: boolean;
  value: string;
  onChange: (text: string) => void;
}

/** An offset, or a time in the browser's zone. */
export function PlaceField({ place, ...field }: PlaceFieldProps): ReactNode {
  const isValid = field.value === "" || parsePlace(place, field.value) !== undefined;
  return place === "offset" ? (
    <TextField
      label="Offset"
      placeholder="Offset"
      inputMode="numeric"
      isRequired
      error={isValid ? undefined : "Enter a whole number."}
      {...field}
    />
  ) : (
    <TextField
      label="Time"
      type="datetime-local"
      isRequired
      error={isValid ? undefined : "Enter a time after 1970."}
      {...field}
    />
  );
}
