// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { formatCount } from "../lib/format";
import { Table } from "../ui/layout";
import { PageButtons } from "../ui/PageButtons";

const PAGE_ROWS = 50;

interface LongTableProps<T> {
  label: string;
  items: readonly T[];
  head: ReactNode;
  row: (item: T) => ReactNode;
}

/** A list that is loaded whole, but drawn a page at a time. */
export function LongTable<T>({ label, items, head, row }: LongTableProps<T>): ReactNode {
  const [chosen, setChosen] = useState(0);
  const last = Math.max(0, Math.ceil(items.length / PAGE_ROWS) - 1);
  const page = Math.min(chosen, last);
  const from = page * PAGE_ROWS;
  const shown = items.slice(from, from + PAGE_ROWS);
  return (
    <div className="queue-list">
      <Table label={label}>
        <thead>
          <tr>{head}</tr>
        </thead>
        <tbody>{shown.map(row)}</tbody>
      </Table>
      {last > 0 && (
        <div className="row queue-pager" role="group" aria-label={`Pages of ${label}`}>
          <span className="grow muted small">
            {formatCount(from + 1)}–{formatCount(from + shown.length)} of {formatCount(items.length)}
          </span>
          <PageButtons
            isFirst={page === 0}
            isLast={page === last}
            onFirst={() => setChosen(0)}
            onPrevious={() => setChosen(page - 1)}
            onNext={() => setChosen(page + 1)}
            onLast={() => setChosen(last)}
          />
        </div>
      )}
    </div>
  );
}
