// SPDX-License-Identifier: Apache-2.0
import type { UseQueryResult } from "@tanstack/react-query";
import { SearchX } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useDebounced } from "../lib/useDebounced";
import { Select, type Option } from "../ui/fields";
import { FilterField } from "../ui/FilterField";
import { Table } from "../ui/layout";
import { PageButtons } from "../ui/PageButtons";
import { EmptyState, QueryView } from "../ui/states";
import { lookOf } from "./parts";
import { REFRESH_MILLIS, useQueueQuery, type Page, type Query } from "./QueueClient";

const PAGE_ITEMS = 25;

export interface List<T> {
  query: UseQueryResult<Page<T>>;
  /** The cursors of the pages after the first, up to the one that is shown. */
  cursors: readonly string[];
  setCursors: (cursors: readonly string[]) => void;
}

/** One page of a list. Other parameters start again at the first page, which is the only one that is polled. */
export function useList<T>(path: string, field: string | undefined, parameters: Query = {}): List<T> {
  const identity = JSON.stringify(parameters);
  const [position, setPosition] = useState<{ identity: string; cursors: readonly string[] }>();
  const cursors = position?.identity === identity ? position.cursors : [];
  const all = { count: PAGE_ITEMS, ...parameters, cursor: cursors.at(-1) };
  const query = useQueueQuery(
    [path, all],
    (queue, signal) => queue.page<T>(path, field, all, signal),
    () => cursors.length === 0 && REFRESH_MILLIS,
  );
  return { query, cursors, setCursors: (next) => setPosition({ identity, cursors: next }) };
}

interface ListTableProps<T> {
  list: List<T>;
  label: string;
  /** The header cells. */
  head: ReactNode;
  row: (item: T, index: number) => ReactNode;
  empty: ReactNode;
  isFiltered?: boolean;
}

export function ListTable<T>({ list, label, head, row, empty, isFiltered }: ListTableProps<T>): ReactNode {
  const { query, cursors, setCursors } = list;
  const next = query.data?.cursor;
  const isPaged = cursors.length > 0 || next !== undefined;

  function whyEmpty(): ReactNode {
    if (isPaged) {
      return <p className="queue-note muted">Nothing is on this page. Go to another one.</p>;
    }
    return isFiltered ? (
      <EmptyState icon={SearchX} title="Nothing matches">
        A filter must match the whole value. Change it or clear it.
      </EmptyState>
    ) : (
      empty
    );
  }

  return (
    <div className="queue-list">
      <QueryView query={query} what="the list">
        {({ items }) =>
          items.length === 0 ? (
            whyEmpty()
          ) : (
            <Table label={label}>
              <thead>
                <tr>{head}</tr>
              </thead>
              <tbody>{items.map(row)}</tbody>
            </Table>
          )
        }
      </QueryView>
      {isPaged && (
        <div className="row queue-pager">
          <span className="grow muted small">Page {cursors.length + 1}</span>
          <PageButtons
            isFirst={cursors.length === 0}
            isLast={next === undefined}
            onFirst={() => setCursors([])}
            onPrevious={() => setCursors(cursors.slice(0, -1))}
            onNext={() => next && setCursors([...cursors, next])}
          />
        </div>
      )}
    </div>
  );
}

type Fields = readonly [Option<string>, ...Option<string>[]];

export const MESSAGE_FIELDS: Fields = [
  { value: "url", label: "URL" },
  { value: "host", label: "Host" },
  { value: "path", label: "Path" },
  { value: "messageId", label: "Message id" },
  { value: "label", label: "Label" },
  { value: "queueName", label: "FIFO queue" },
  { value: "scheduleId", label: "Schedule id" },
  { value: "topicName", label: "URL group" },
  { value: "flowControlKey", label: "Flow-control key" },
];

interface Filters {
  parameters: Record<string, string>;
  isFiltered: boolean;
  controls: ReactNode;
}

/** A filter on one field, and perhaps one on the state. */
export function useFilters(fields: Fields, states?: { parameter: string; values: readonly string[] }): Filters {
  const [field, setField] = useState(fields[0].value);
  const [text, setText] = useState("");
  const [state, setState] = useState("");
  const value = useDebounced(text.trim());
  const parameters = { ...(value && { [field]: value }), ...(states && state && { [states.parameter]: state }) };
  const controls = (
    <>
      <Select label="Filter by" isLabelHidden options={fields} value={field} onChange={setField} />
      <FilterField
        className="queue-filter"
        label="Filter"
        placeholder="Exact value"
        maxLength={2000}
        value={text}
        onChange={setText}
      />
      {states && (
        <Select
          label="State"
          isLabelHidden
          options={[
            { value: "", label: "Any state" },
            ...states.values.map((each) => ({ value: each, label: lookOf(each).label })),
          ]}
          value={state}
          onChange={setState}
        />
      )}
    </>
  );
  return { parameters, isFiltered: Object.keys(parameters).length > 0, controls };
}
