// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { formatCount } from "../lib/format";

/** A table cell with a number, or a dash if that is unknown. */
export function Figure(props: { value?: number; format?: (value: number) => string; className?: string }): ReactNode {
  const { value, format = formatCount, className = "" } = props;
  return <td className={`number ${className}`}>{value === undefined ? "–" : format(value)}</td>;
}
