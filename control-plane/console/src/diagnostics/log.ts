// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef, useState } from "react";

export const LINES_MAX = 10_000;
export const CHARS_MAX = 8_000_000;

/** However fast lines arrive, the page is drawn at most this often. */
const DRAW_MILLIS = 150;

/** A command or a message. */
export interface Entry {
  epochMillis: number;
  /** The node or the channel. */
  source: string;
  /** The client or the size. */
  detail: string;
  text: string;
}

export interface Line extends Entry {
  /** Counts from 1. */
  id: number;
}

/** The newest lines that fit into the limits. */
export class Log {
  /** Including those that no longer fit. */
  total = 0;
  /** Oldest first. */
  private lines: Line[] = [];
  private chars = 0;

  add(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.lines.push({ ...entry, id: ++this.total });
      this.chars += sizeOf(entry);
    }
    let excess = 0;
    for (const line of this.lines) {
      if (this.lines.length - excess <= LINES_MAX && this.chars <= CHARS_MAX) {
        break;
      }
      this.chars -= sizeOf(line);
      excess++;
    }
    this.lines.splice(0, excess);
  }

  newestFirst(): Line[] {
    return this.lines.toReversed();
  }
}

function sizeOf(entry: Entry): number {
  return entry.source.length + entry.text.length;
}

export interface LiveLog {
  /** Newest first. */
  lines: readonly Line[];
  total: number;
  add: (entries: readonly Entry[]) => void;
  clear: () => void;
}

export function useLiveLog(): LiveLog {
  const log = useRef(new Log());
  const timer = useRef<number>(undefined);
  const [shown, setShown] = useState<Pick<LiveLog, "lines" | "total">>({ lines: [], total: 0 });
  useEffect(() => () => clearTimeout(timer.current), []);

  const draw = (): void => {
    clearTimeout(timer.current);
    timer.current = undefined;
    setShown({ lines: log.current.newestFirst(), total: log.current.total });
  };
  return {
    ...shown,
    add: (entries) => {
      if (entries.length > 0) {
        log.current.add(entries);
        timer.current ??= window.setTimeout(draw, DRAW_MILLIS);
      }
    },
    clear: () => {
      log.current = new Log();
      draw();
    },
  };
}
