// SPDX-License-Identifier: Apache-2.0
import { useId, useLayoutEffect, useMemo, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import type { Name } from "./keyList";
import type { Row } from "./tree";
import { ROW_HEIGHT, TreeRow, type RowActions } from "./TreeRow";

const OVERSCAN_ROWS = 8;

interface KeyTreeProps extends RowActions {
  rows: readonly Row[];
  selected?: Name;
  /** Whether the scan is unfinished, so that a branch may have more keys. */
  isPartial: boolean;
}

/** The row that the keyboard acts on. The index says where to stay if that row disappears. */
interface Cursor {
  kind: Row["kind"];
  name?: Name;
  index: number;
}

function indexOf(rows: readonly Row[], { kind, name, index }: Cursor): number {
  const isIt = (row: Row | undefined): boolean => row?.kind === kind && row.name === name;
  const found = isIt(rows[index]) ? index : name === undefined ? -1 : rows.findIndex(isIt);
  return found >= 0 ? found : Math.min(index, rows.length - 1);
}

/**
 * An ARIA tree that renders only the rows in view. React Aria's builds a collection of all rows on each change, which
 * a scan would cause for each page. The focus stays on the container, so scrolling cannot lose it.
 */
export function KeyTree({ rows, selected, isPartial, ...actions }: KeyTreeProps): ReactNode {
  const id = useId();
  const container = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ first: 0, count: 0 });
  const [cursor, setCursor] = useState<Cursor>({ kind: "key", name: selected, index: 0 });
  const [followed, setFollowed] = useState(selected);
  if (selected !== followed) {
    setFollowed(selected);
    setCursor(selected === undefined ? cursor : { kind: "key", name: selected, index: cursor.index });
  }
  const active = useMemo(() => indexOf(rows, cursor), [rows, cursor]);

  function measure(element: HTMLElement): void {
    const first = Math.floor(element.scrollTop / ROW_HEIGHT);
    const count = Math.ceil(element.clientHeight / ROW_HEIGHT);
    setView((last) => (last.first === first && last.count === count ? last : { first, count }));
  }

  useLayoutEffect(() => {
    const element = container.current;
    if (element === null) {
      return;
    }
    const observer = new ResizeObserver(() => measure(element));
    observer.observe(element);
    measure(element);
    return () => observer.disconnect();
  }, []);

  // A key that was opened from elsewhere scrolls into view once it has a row.
  const scrolledTo = useRef<Name>(undefined);
  useLayoutEffect(() => {
    if (selected !== scrolledTo.current && rows[active]?.name === selected) {
      scrolledTo.current = selected;
      scrollToRow(container.current, active);
    }
  }, [rows, active, selected]);

  function moveTo(wanted: number): void {
    const index = Math.max(0, Math.min(wanted, rows.length - 1));
    const row = rows[index];
    if (row !== undefined) {
      setCursor({ kind: row.kind, name: row.name, index });
      scrollToRow(container.current, index);
    }
  }

  function onKeyDown(event: KeyboardEvent): void {
    const row = rows[active];
    if (row === undefined || event.target !== event.currentTarget || event.altKey || event.ctrlKey || event.metaKey) {
      return;
    }
    const isBranch = row.kind === "branch";
    const activate = (): void => {
      moveTo(active);
      actions.onActivate(row);
    };
    const toParent = (): void => {
      if (row.level > 1) {
        moveTo(rows.findLastIndex((each, index) => index < active && each.level < row.level));
      }
    };
    const commands: Record<string, (() => void) | undefined> = {
      ArrowDown: () => moveTo(active + 1),
      ArrowUp: () => moveTo(active - 1),
      PageDown: () => moveTo(active + view.count - 1),
      PageUp: () => moveTo(active - view.count + 1),
      Home: () => moveTo(0),
      End: () => moveTo(rows.length - 1),
      ArrowRight: () => isBranch && (row.isExpanded ? moveTo(active + 1) : activate()),
      ArrowLeft: isBranch && row.isExpanded ? activate : toParent,
      Enter: activate,
      " ": activate,
      Delete: () => actions.onDelete?.(row),
    };
    const command = commands[event.key];
    if (command !== undefined) {
      event.preventDefault();
      command();
    }
  }

  const from = Math.max(0, view.first - OVERSCAN_ROWS);
  const inView = Array.from({ length: view.count + 2 * OVERSCAN_ROWS }, (_, offset) => from + offset);
  // The active row is always rendered, because aria-activedescendant refers to it.
  const rendered = [...new Set([...inView, active])].sort((a, b) => a - b);
  return (
    <div
      ref={container}
      className="keys-tree"
      role="tree"
      aria-label="Keys"
      aria-activedescendant={`${id}-${active}`}
      tabIndex={0}
      onKeyDown={onKeyDown}
      onScroll={(event) => measure(event.currentTarget)}
    >
      <div role="none" style={{ height: rows.length * ROW_HEIGHT }}>
        {rendered.map((index) => {
          const row = rows[index];
          return (
            row && (
              <TreeRow
                key={index}
                id={`${id}-${index}`}
                row={row}
                index={index}
                isActive={index === active}
                isPartial={isPartial}
                isSelected={row.name === selected}
                {...actions}
                onActivate={() => {
                  moveTo(index);
                  actions.onActivate(row);
                }}
              />
            )
          );
        })}
      </div>
    </div>
  );
}

function scrollToRow(element: HTMLElement | null, index: number): void {
  if (element !== null) {
    const top = index * ROW_HEIGHT;
    element.scrollTop = Math.min(top, Math.max(element.scrollTop, top + ROW_HEIGHT - element.clientHeight));
  }
}
