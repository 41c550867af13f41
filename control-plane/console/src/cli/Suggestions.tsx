// SPDX-License-Identifier: Apache-2.0
import { useEffect, type ReactNode } from "react";
import type { Suggestion } from "./hints";

interface SuggestionsProps {
  /** An option's id is this one, a dash and its index. */
  id: string;
  suggestions: readonly Suggestion[];
  /** -1 if none is selected. */
  selected: number;
  onAccept: (suggestion: Suggestion) => void;
}

/** The completion list. The focus stays in the input, which points here with `aria-activedescendant`. */
export function Suggestions({ id, suggestions, selected, onAccept }: SuggestionsProps): ReactNode {
  useEffect(() => {
    document.getElementById(`${id}-${Math.max(selected, 0)}`)?.scrollIntoView({ block: "nearest" });
  }, [id, selected, suggestions]);
  return (
    <ul
      id={id}
      className="cli-suggestions card"
      role="listbox"
      aria-label="Suggestions"
      tabIndex={0}
      onMouseDown={(event) => event.preventDefault()}
    >
      {suggestions.map((suggestion, i) => (
        <li
          key={suggestion.text}
          id={`${id}-${i}`}
          role="option"
          aria-selected={i === selected}
          onClick={() => onAccept(suggestion)}
        >
          <code>{suggestion.text}</code>
          <span className="grow truncate muted small">{suggestion.detail}</span>
          {i === Math.max(selected, 0) && (
            <kbd className="wide-only" aria-hidden>
              Tab
            </kbd>
          )}
        </li>
      ))}
    </ul>
  );
}
