// SPDX-License-Identifier: Apache-2.0
import { ArrowDown, ArrowUp } from "lucide-react";
import { useState, type ReactNode } from "react";

export interface Column<T> {
  label: string;
  valueOf: (row: T) => string | number;
  className?: string;
  /** Whether a first click puts the largest value on top. */
  isDescendingFirst?: boolean;
}

const collator = new Intl.Collator(undefined, { numeric: true });

function compare(a: string | number, b: string | number): number {
  return typeof a === "number" && typeof b === "number" ? a - b : collator.compare(String(a), String(b));
}

/** Returns header cells that choose the order, and a function that applies it. The first column sorts at first. */
export function useSorting<T>(columns: readonly [Column<T>, ...Column<T>[]]): {
  headers: ReactNode;
  sorted: (rows: readonly T[]) => T[];
} {
  const [order, setOrder] = useState({ column: columns[0], isDescending: columns[0].isDescendingFirst === true });
  const Arrow = order.isDescending ? ArrowDown : ArrowUp;
  const direction = order.isDescending ? "descending" : "ascending";
  return {
    headers: columns.map((column) => {
      const isCurrent = column === order.column;
      const isDescending = isCurrent ? !order.isDescending : column.isDescendingFirst === true;
      return (
        <th key={column.label} className={column.className} aria-sort={isCurrent ? direction : undefined}>
          <button className="diagnostics-sort" onClick={() => setOrder({ column, isDescending })}>
            {column.label}
            {isCurrent && <Arrow aria-hidden />}
          </button>
        </th>
      );
    }),
    sorted: (rows) =>
      rows.toSorted(
        (a, b) => (order.isDescending ? -1 : 1) * compare(order.column.valueOf(a), order.column.valueOf(b)),
      ),
  };
}
