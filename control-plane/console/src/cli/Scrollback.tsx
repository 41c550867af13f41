// SPDX-License-Identifier: Apache-2.0
import { SquareTerminal } from "lucide-react";
import { useEffect, useLayoutEffect, useRef, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { Button } from "../ui/Button";
import { EmptyState } from "../ui/states";
import type { Docs } from "./docs";
import type { Entry } from "./entries";
import { EntryView } from "./EntryView";

const EXAMPLES = ['SET greeting "Hello, world"', "GET greeting", "SCAN 0", "help"];
const READ_ONLY_EXAMPLES = ["DBSIZE", "GET greeting", "help"];
const AT_END_PIXELS = 24;

interface ScrollbackProps {
  entries: readonly Entry[];
  databaseId: string;
  docs?: Docs;
  onExample: (text: string) => void;
}

/** Follows new output, unless the user has scrolled up since the last command. */
export function Scrollback({ entries, databaseId, docs, onExample }: ScrollbackProps): ReactNode {
  const { canWriteData } = useCaller();
  const ref = useRef<HTMLDivElement>(null);
  const follows = useRef(true);
  const lastTop = useRef(0);
  const lastId = entries.at(-1)?.id;

  useLayoutEffect(() => {
    follows.current = lastId !== undefined;
  }, [lastId]);
  useLayoutEffect(() => {
    if (follows.current) {
      ref.current?.scrollTo(0, ref.current.scrollHeight);
    }
  }, [entries]);
  useEffect(() => {
    const observer = new ResizeObserver(() => follows.current && ref.current?.scrollTo(0, ref.current.scrollHeight));
    if (ref.current) {
      observer.observe(ref.current);
    }
    return () => observer.disconnect();
  }, []);

  return (
    <div
      ref={ref}
      className="cli-log"
      role="log"
      aria-label="Commands and replies"
      tabIndex={0}
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
        const isAtEnd = scrollHeight - scrollTop - clientHeight < AT_END_PIXELS;
        follows.current = isAtEnd || (follows.current && scrollTop >= lastTop.current);
        lastTop.current = scrollTop;
      }}
    >
      {entries.length === 0 && (
        <EmptyState
          icon={SquareTerminal}
          title="Run a command"
          action={(canWriteData ? EXAMPLES : READ_ONLY_EXAMPLES).map((text) => (
            <Button key={text} size="sm" onPress={() => onExample(text)}>
              <code>{text}</code>
            </Button>
          ))}
        >
          Type it below, as in redis-cli. Each read shows which node answered and how fresh its data was.
        </EmptyState>
      )}
      {entries.map((entry) => (
        <EntryView key={entry.id} entry={entry} databaseId={databaseId} docs={docs} />
      ))}
    </div>
  );
}
