// SPDX-License-Identifier: Apache-2.0
import { ChevronRight } from "lucide-react";
import { createContext, use, useEffect, useState, type KeyboardEvent, type ReactNode } from "react";
import { ROOT } from "./commands";

/** The row that is in the tab order. */
const ActiveRow = createContext<{ id: string; set: (update: (id: string) => string) => void }>({
  id: ROOT,
  set: () => undefined,
});

const ROWS = '[role="treeitem"]';

function levelOf(row: Element | undefined): number {
  return Number(row?.getAttribute("aria-level"));
}

/** Moves the focus as the ARIA tree pattern prescribes. The rows open and close themselves. */
function navigate(event: KeyboardEvent<HTMLElement>): void {
  const rows = [...event.currentTarget.querySelectorAll<HTMLElement>(ROWS)];
  const at = rows.findIndex((row) => row === event.target);
  if (at < 0 || event.defaultPrevented || event.altKey) {
    return;
  }
  const level = levelOf(rows[at]);
  const destinations: Record<string, HTMLElement | undefined> = {
    ArrowDown: rows[at + 1],
    ArrowUp: rows[at - 1],
    Home: rows[0],
    End: rows.at(-1),
    ArrowRight: levelOf(rows[at + 1]) > level ? rows[at + 1] : undefined,
    ArrowLeft: rows.slice(0, at).findLast((row) => levelOf(row) < level),
  };
  if (Object.hasOwn(destinations, event.key)) {
    event.preventDefault();
    destinations[event.key]?.focus();
  }
}

/** Holds {@link TreeRow}s as a flat list; their levels give the structure. */
export function Tree({ label, children }: { label: string; children: ReactNode }): ReactNode {
  const [id, set] = useState(ROOT);
  return (
    <ActiveRow value={{ id, set }}>
      <div className="json-tree" role="tree" aria-label={label} onKeyDown={navigate}>
        {children}
      </div>
    </ActiveRow>
  );
}

/** Where a row is in its tree. All three count from 1. */
export interface Place {
  level: number;
  position: number;
  siblings: number;
}

interface TreeRowProps {
  id: string;
  place: Place;
  /** Absent for a leaf. */
  branch?: { isOpen: boolean; setOpen: (isOpen: boolean) => void };
  /** Handlers by the name of the key. A double click on a leaf is Enter. */
  keys?: Record<string, (() => void) | undefined>;
  /** Rendered only while the row is active or under the pointer. */
  actions?: ReactNode;
  children: ReactNode;
}

export function TreeRow({ id, place, branch, keys, actions, children }: TreeRowProps): ReactNode {
  const { id: activeId, set: setActive } = use(ActiveRow);
  const [isHovered, setHovered] = useState(false);
  useEffect(() => () => setActive((active) => (active === id ? ROOT : active)), [id, setActive]);
  const toggle = branch && (() => branch.setOpen(!branch.isOpen));
  const handlers: TreeRowProps["keys"] = {
    [branch?.isOpen ? "ArrowLeft" : "ArrowRight"]: toggle,
    " ": toggle,
    Enter: toggle,
    ...keys,
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const handler = handlers[event.key];
    if (handler && event.target === event.currentTarget && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault();
      handler();
    }
  };
  return (
    <div
      className="json-row"
      role="treeitem"
      aria-level={place.level}
      aria-posinset={place.position}
      aria-setsize={place.siblings}
      aria-expanded={branch?.isOpen}
      tabIndex={activeId === id ? 0 : -1}
      onFocus={() => setActive(() => id)}
      onKeyDown={onKeyDown}
      onPointerEnter={() => setHovered(true)}
      onPointerLeave={() => setHovered(false)}
    >
      <span className="json-line" onClick={toggle} onDoubleClick={branch ? undefined : keys?.Enter}>
        <span className="json-guides" style={{ width: `calc(${place.level - 1} * var(--json-indent))` }} />
        <span className="json-toggle">{branch && <ChevronRight aria-hidden />}</span>
        <span className="truncate">{children}</span>
      </span>
      {(isHovered || activeId === id) && <span className="json-actions">{actions}</span>}
    </div>
  );
}
