// SPDX-License-Identifier: Apache-2.0
import { Search } from "lucide-react";
import type { ReactNode } from "react";
import { TextField } from "./fields";

interface FilterFieldProps {
  /** For screen readers, and the default placeholder. */
  label: string;
  placeholder?: string;
  hint?: ReactNode;
  maxLength?: number;
  className?: string;
  value: string;
  onChange: (value: string) => void;
}

export function FilterField({ className = "", ...field }: FilterFieldProps): ReactNode {
  return (
    <div className={`filter-field ${className}`}>
      <Search aria-hidden />
      <TextField placeholder={field.label} {...field} type="search" isLabelHidden />
    </div>
  );
}
