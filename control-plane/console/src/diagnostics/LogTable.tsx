// SPDX-License-Identifier: Apache-2.0
import { Download, Eraser, SearchX } from "lucide-react";
import { useLayoutEffect, useMemo, useRef, useState, type ReactNode } from "react";
import { download } from "../lib/download";
import { formatCount, plural } from "../lib/format";
import { matcherOf } from "../lib/wordFilter";
import { Button } from "../ui/Button";
import { FilterField } from "../ui/FilterField";
import { EmptyState } from "../ui/states";
import { type Line, type LiveLog } from "./log";
import { TextDialog } from "./parts";

const ROW_PIXELS = 30;

/** Enough for the tallest table that diagnostics.css allows, and a margin for scrolling. */
const ROWS_DRAWN = 48;
const ROWS_ABOVE = 8;

/** More than fits into a row. */
const CHARS_DRAWN = 300;

const clock = new Intl.DateTimeFormat("en-GB", {
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  fractionalSecondDigits: 3,
});

interface Columns {
  source: string;
  detail: string;
  text: string;
}

/** Draws only the rows in view. Once it is scrolled, new lines do not move those rows. */
function Rows({ lines, columns }: { lines: readonly Line[]; columns: Columns }): ReactNode {
  const scroller = useRef<HTMLDivElement>(null);
  const newestId = useRef(0);
  const [scrollTop, setScrollTop] = useState(0);
  const [opened, setOpened] = useState<Line>();

  useLayoutEffect(() => {
    const element = scroller.current;
    if (element !== null && element.scrollTop > 0) {
      element.scrollTop += ROW_PIXELS * lines.filter(({ id }) => id > newestId.current).length;
      setScrollTop(element.scrollTop);
    }
    newestId.current = lines[0]?.id ?? 0;
  }, [lines]);

  const first = Math.max(0, Math.min(Math.floor(scrollTop / ROW_PIXELS) - ROWS_ABOVE, lines.length - ROWS_DRAWN));
  const drawn = lines.slice(first, first + ROWS_DRAWN);
  const label = `${columns.text}s`;
  return (
    <>
      <div
        className="table-scroll diagnostics-log"
        role="group"
        aria-label={label}
        tabIndex={0}
        ref={scroller}
        onScroll={(event) => setScrollTop(event.currentTarget.scrollTop)}
      >
        <table className="table" aria-label={label} aria-rowcount={lines.length + 1}>
          <thead>
            <tr aria-rowindex={1}>
              <th className="diagnostics-log-time wide-only">Time</th>
              <th className="diagnostics-log-source">{columns.source}</th>
              <th className="diagnostics-log-detail wide-only">{columns.detail}</th>
              <th>{columns.text}</th>
            </tr>
          </thead>
          <tbody>
            <tr aria-hidden style={{ height: first * ROW_PIXELS }} />
            {drawn.map((line, index) => (
              <tr key={line.id} aria-rowindex={first + index + 2} style={{ height: ROW_PIXELS }}>
                <td className="mono muted wide-only">{clock.format(line.epochMillis)}</td>
                <td className="mono truncate">
                  <bdi>{line.source.slice(0, CHARS_DRAWN)}</bdi>
                </td>
                <td className="mono muted truncate wide-only">{line.detail}</td>
                <td>
                  <button className="diagnostics-open mono truncate" onClick={() => setOpened(line)}>
                    {line.text.slice(0, CHARS_DRAWN) || <i className="muted">(empty)</i>}
                  </button>
                </td>
              </tr>
            ))}
            <tr aria-hidden style={{ height: (lines.length - first - drawn.length) * ROW_PIXELS }} />
          </tbody>
        </table>
      </div>
      {opened && (
        <TextDialog
          title={columns.text}
          text={opened.text}
          facts={{
            Time: clock.format(opened.epochMillis),
            [columns.source]: opened.source,
            [columns.detail]: opened.detail,
          }}
          onClose={() => setOpened(undefined)}
        />
      )}
    </>
  );
}

function fileOf(lines: readonly Line[]): string[] {
  return lines
    .map((line) => `${new Date(line.epochMillis).toISOString()}\t${line.source}\t${line.detail}\t${line.text}\n`)
    .reverse();
}

interface LogTableProps {
  log: LiveLog;
  columns: Columns;
  /** Shown while the log is empty. */
  children: ReactNode;
}

/** A live log, newest first, with its filter. */
export function LogTable({ log, columns, children }: LogTableProps): ReactNode {
  const [filter, setFilter] = useState("");
  const lines = useMemo(() => {
    const matches = matcherOf(filter);
    return log.lines.filter((line) => matches(line.source, line.detail, line.text));
  }, [log.lines, filter]);
  const noun = columns.text.toLowerCase();
  if (log.total === 0 && filter === "") {
    return children;
  }
  return (
    <>
      <div className="row diagnostics-toolbar">
        <FilterField
          className="diagnostics-filter"
          label={`Filter ${noun}s`}
          placeholder="Filter; -word excludes"
          value={filter}
          onChange={setFilter}
        />
        <span className="muted small diagnostics-count">
          {lines.length < log.total && `${formatCount(lines.length)} of `}
          {plural(log.total, noun)}
        </span>
        <Button
          variant="quiet"
          icon={Download}
          isDisabled={lines.length === 0}
          onPress={() => download(`${noun}s.tsv`, fileOf(lines))}
        >
          Download
        </Button>
        <Button variant="quiet" icon={Eraser} onPress={log.clear}>
          Clear
        </Button>
      </div>
      {lines.length > 0 ? (
        <Rows key={filter} lines={lines} columns={columns} />
      ) : (
        <EmptyState icon={SearchX} title={`No ${noun} matches`}>
          Change the filter, or wait for new {noun}s.
        </EmptyState>
      )}
    </>
  );
}
