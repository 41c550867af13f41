// SPDX-License-Identifier: Apache-2.0
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { Inbox, Pencil, Search, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount, plural } from "../../lib/format";
import { Button, IconButton } from "../../ui/Button";
import { TextField } from "../../ui/fields";
import { PageButtons } from "../../ui/PageButtons";
import { EmptyState, QueryView } from "../../ui/states";
import { useValue } from "./context";
import { PAGE_ROWS, type Page, type Position } from "./paging";

const START: Position = { offset: 0 };

export interface Column<Row> {
  title: string;
  /** A width or an alignment from values.css. */
  className?: string;
  cell: (row: Row) => ReactNode;
}

interface PagedTableProps<Row> {
  /** What one row is, and what several are. */
  nouns: readonly [string, string];
  /** Identifies what is listed. Paging restarts when it changes. */
  listing: readonly string[];
  load: (position: Position, signal: AbortSignal) => Promise<Page<Row> & { total: number }>;
  columns: readonly Column<Row>[] | ((rows: Row[]) => readonly Column<Row>[]);
  /** The buttons at the end of a row, for callers that may write. */
  actions?: (row: Row) => ReactNode;
  /** Whether `load` accepts any offset. */
  isIndexed?: boolean;
  isFiltered?: boolean;
  /** Shown if there are no rows at all. By default it says that the key is gone. */
  empty?: ReactNode;
}

export function KeyGone(): ReactNode {
  return (
    <EmptyState icon={Inbox} title="This key no longer exists">
      It was deleted or has expired. Choose another key.
    </EmptyState>
  );
}

/** @param what completes "Edit ..." and "Remove ..." */
export function RowActions(props: { what: string; edit?: ReactNode; remove: ReactNode }): ReactNode {
  const { openDialog } = useValue();
  return (
    <>
      {props.edit && <IconButton icon={Pencil} label={`Edit ${props.what}`} onPress={() => openDialog(props.edit)} />}
      <IconButton icon={Trash2} label={`Remove ${props.what}`} onPress={() => openDialog(props.remove)} />
    </>
  );
}

/** Asks for a whole number, and reports it on Enter. */
export function JumpField({ label, onJump }: { label: string; onJump: (to: number) => void }): ReactNode {
  const [text, setText] = useState("");
  return (
    <form
      className="value-jump"
      onSubmit={(event) => {
        event.preventDefault();
        if (text !== "") {
          onJump(Number(text));
          setText("");
        }
      }}
    >
      <TextField
        label={label}
        isLabelHidden
        placeholder={label}
        inputMode="numeric"
        value={text}
        onChange={(typed) => setText(typed.replace(/\D/g, ""))}
      />
    </form>
  );
}

function Rows<Row>({ rows, table }: { rows: Row[]; table: PagedTableProps<Row> }): ReactNode {
  const columns = typeof table.columns === "function" ? table.columns(rows) : table.columns;
  const actions = useValue().canWrite ? table.actions : undefined;
  return (
    <table className="table value-table" aria-label={table.nouns[1]}>
      <thead>
        <tr>
          {columns.map(({ title, className }) => (
            <th key={title} className={className}>
              {title}
            </th>
          ))}
          {actions && (
            <th className="value-actions">
              <span className="visually-hidden">Actions</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, i) => (
          <tr key={i}>
            {columns.map(({ title, className, cell }) => (
              <td key={title} className={className}>
                {cell(row)}
              </td>
            ))}
            {actions && <td className="value-actions">{actions(row)}</td>}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Pages<Row>(props: PagedTableProps<Row>): ReactNode {
  const { nouns, listing, load, isIndexed, isFiltered, empty = <KeyGone /> } = props;
  const { queryKey } = useValue();
  // Pages differ in size and cursors only lead forwards, so the way back is remembered.
  const [trail, setTrail] = useState<Position[]>([START]);
  const position = trail.at(-1) ?? START;
  const query = useQuery({
    queryKey: [...queryKey, ...listing, position],
    queryFn: async ({ signal }) => ({ ...(await load(position, signal)), position }),
    placeholderData: keepPreviousData,
    structuralSharing: false,
    gcTime: 0,
  });
  const page = query.data;
  const isFirst = trail.length === 1 && position.offset === 0;
  const jump = (offset: number): void => setTrail([{ offset: Math.max(0, offset) }]);
  const back = (): void => (trail.length > 1 ? setTrail(trail.slice(0, -1)) : jump(position.offset - PAGE_ROWS));
  const forward = (): void => {
    if (page?.next && !query.isPlaceholderData) {
      setTrail([...trail, page.next]);
    }
  };

  function noRows(total: number, hasNext: boolean): ReactNode {
    if (total === 0) {
      return empty;
    }
    if (hasNext) {
      const action = (
        <Button onPress={forward} isPending={query.isPlaceholderData}>
          Search further
        </Button>
      );
      return (
        <EmptyState icon={Search} title="No match so far" action={action}>
          A large collection is searched in parts, to keep the load on the database low.
        </EmptyState>
      );
    }
    return position.offset === 0 ? (
      <EmptyState icon={Search} title={`No matching ${nouns[1]}`}>
        Change or clear the filter.
      </EmptyState>
    ) : (
      <EmptyState icon={Inbox} title={`No more ${nouns[1]}`} action={<Button onPress={back}>Go back</Button>} />
    );
  }

  function summary({ rows, total, position: { offset } }: NonNullable<typeof page>): string {
    const all = plural(total, ...nouns);
    if (rows.length === 0 || (rows.length === total && !isFiltered)) {
      return all;
    }
    const range = `${formatCount(offset + 1)}–${formatCount(offset + rows.length)}`;
    return isFiltered ? `Matches ${range} among ${all}` : `${range} of ${all}`;
  }

  return (
    <>
      <div className="value-body" key={JSON.stringify(page?.position)} aria-busy={query.isFetching}>
        <QueryView query={query} what={`the ${nouns[1]}`}>
          {({ rows, total, next }) =>
            rows.length === 0 ? noRows(total, next !== undefined) : <Rows rows={rows} table={props} />
          }
        </QueryView>
      </div>
      <div className="value-footer">
        <span className="grow" role="status">
          {page && summary(page)}
        </span>
        {query.isFetching && page && <span className="spinner" />}
        {(!isFirst || page?.next) && (
          <div className="value-pager">
            {isIndexed && page && <JumpField label="Go to index" onJump={(to) => jump(Math.min(to, page.total - 1))} />}
            <PageButtons
              isFirst={isFirst}
              isLast={!page?.next}
              onFirst={() => jump(0)}
              onPrevious={back}
              onNext={forward}
              onLast={isIndexed ? () => jump((page?.total ?? 0) - PAGE_ROWS) : undefined}
            />
          </div>
        )}
      </div>
    </>
  );
}

/** A table that loads one page at a time, and its footer. */
export function PagedTable<Row>(props: PagedTableProps<Row>): ReactNode {
  return <Pages key={JSON.stringify(props.listing)} {...props} />;
}
