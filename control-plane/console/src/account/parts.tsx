// SPDX-License-Identifier: Apache-2.0
import type { UseQueryResult } from "@tanstack/react-query";
import { Plus, type LucideIcon } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { formatCount, formatDateTime } from "../lib/format";
import { Button } from "../ui/Button";
import { ConfirmDialog } from "../ui/dialogs";
import { Table } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import "./account.css";

const PAGE_ROWS = 100;

export const formatSeconds = (seconds: number): string => formatDateTime(seconds * 1000);

export interface Column<T> {
  /** Empty for the column of buttons. */
  title: string;
  cell: (row: T) => ReactNode;
  isWideOnly?: boolean;
}

interface ListProps<T> {
  query: UseQueryResult<T[]>;
  /** In the plural, as in "API keys". */
  what: string;
  icon: LucideIcon;
  idOf: (row: T) => string;
  filter?: (row: T) => boolean;
  columns: readonly Column<T>[];
}

/** A query's rows as a table. */
export function List<T>({ query, what, icon, idOf, filter = () => true, columns }: ListProps<T>): ReactNode {
  const [shown, setShown] = useState(PAGE_ROWS);
  const classOf = ({ title, isWideOnly }: Column<T>): string =>
    isWideOnly ? "wide-only" : title ? "account-cell" : "number";
  return (
    <QueryView query={query} what={`the ${what}`}>
      {(all) => {
        const rows = all.filter(filter);
        return rows.length === 0 ? (
          <EmptyState icon={icon} title={`No ${what}`} />
        ) : (
          <>
            <Table label={what}>
              <thead>
                <tr>
                  {columns.map((column) => (
                    <th key={column.title} className={classOf(column)}>
                      {column.title || <span className="visually-hidden">Actions</span>}
                    </th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {rows.slice(0, shown).map((row) => (
                  <tr key={idOf(row)}>
                    {columns.map((column) => (
                      <td key={column.title} className={classOf(column)}>
                        {column.cell(row)}
                      </td>
                    ))}
                  </tr>
                ))}
              </tbody>
            </Table>
            {rows.length > shown && (
              <div className="card-body">
                <Button onPress={() => setShown(shown + PAGE_ROWS)}>Show more of {formatCount(rows.length)}</Button>
              </div>
            )}
          </>
        );
      }}
    </QueryView>
  );
}

/** Opens a dialog that adds something. A read-only caller sees no button. */
export function AddButton({ label, dialog }: { label: string; dialog: (close: () => void) => ReactNode }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    !useCaller().read_only && (
      <>
        <Button icon={Plus} onPress={() => setOpen(true)}>
          {label}
        </Button>
        {isOpen && dialog(() => setOpen(false))}
      </>
    )
  );
}

interface ActionProps {
  verb: string;
  subject: string;
  run: () => Promise<unknown>;
  /** The consequences. */
  children: ReactNode;
}

/** A change that the user confirms first. A read-only caller sees no button. */
export function Action({ verb, subject, run, children }: ActionProps): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    !useCaller().read_only && (
      <>
        <Button size="sm" variant="quiet" aria-label={`${verb} ${subject}`} onPress={() => setOpen(true)}>
          {verb}
        </Button>
        {isOpen && (
          <ConfirmDialog title={`${verb} ${subject}?`} submitLabel={verb} onSubmit={run} onClose={() => setOpen(false)}>
            <p>{children}</p>
          </ConfirmDialog>
        )}
      </>
    )
  );
}
