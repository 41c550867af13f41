// SPDX-License-Identifier: Apache-2.0
import { ChevronRight, CornerDownLeft, Square } from "lucide-react";
import { useId, useMemo, useRef, useState, type KeyboardEvent, type ReactNode, type RefObject } from "react";
import { flushSync } from "react-dom";
import { plural } from "../lib/format";
import { Button } from "../ui/Button";
import { Badge } from "../ui/layout";
import { CommandSyntax } from "./CommandSyntax";
import type { Docs } from "./docs";
import { complete, hintsAt, type Suggestion } from "./hints";
import { Suggestions } from "./Suggestions";
import type { Terminal, TerminalState } from "./terminal";

const NO_DOCS: Docs = new Map();

interface PromptProps {
  terminal: Terminal;
  state: TerminalState;
  docs?: Docs;
  databaseLevel: string;
  inputRef: RefObject<HTMLTextAreaElement | null>;
}

/** The input, with its history, suggestions and syntax hint. */
export function Prompt({ terminal, state, docs = NO_DOCS, databaseLevel, inputRef }: PromptProps): ReactNode {
  const { input, inputNotice, history, transaction, isBusy } = state;
  const id = useId();
  const [caret, setCaret] = useState(input.length);
  const [wantsList, setWantsList] = useState(false);
  const [isAsked, setAsked] = useState(false);
  const [selected, setSelected] = useState(-1);
  /** How many steps back in the history the input is, and what was typed before the first one. */
  const recall = useRef({ steps: 0, draft: "" });

  const hints = useMemo(() => hintsAt(docs, input, caret), [docs, input, caret]);
  const available = wantsList && !inputNotice ? hints.suggestions : [];
  // The list covers the last replies, so it waits for a word's first letter or for Tab.
  const suggestions = isAsked || hints.end > hints.start ? available : [];
  const chosen = suggestions[selected];
  const isListOpen = suggestions.length > 0;

  function showList(isWanted: boolean): void {
    setWantsList(isWanted);
    setAsked(false);
    setSelected(-1);
  }

  function replaceInput(text: string, position: number): void {
    flushSync(() => {
      terminal.setInput(text);
      setCaret(position);
    });
    inputRef.current?.setSelectionRange(position, position);
  }

  function accept(suggestion: Suggestion): void {
    replaceInput(...complete(input, hints, suggestion));
    showList(true);
  }

  function submit(): void {
    recall.current.steps = 0;
    showList(false);
    terminal.submit(databaseLevel);
  }

  function browseHistory(by: number): void {
    const steps = recall.current.steps + by;
    if (steps >= 0 && steps <= history.length) {
      recall.current = { steps, draft: recall.current.steps === 0 ? input : recall.current.draft };
      const text = history[history.length - steps] ?? recall.current.draft;
      replaceInput(text, text.length);
      showList(false);
    }
  }

  /** What a key does, or undefined to leave it to the browser. */
  function actionOf(event: KeyboardEvent<HTMLTextAreaElement>): (() => void) | undefined {
    const { selectionStart, selectionEnd } = event.currentTarget;
    if (event.ctrlKey && event.key === "c" && isBusy && selectionStart === selectionEnd) {
      return () => terminal.cancel();
    }
    if (event.nativeEvent.isComposing || event.shiftKey || event.altKey || event.ctrlKey || event.metaKey) {
      return undefined;
    }
    const offered = chosen ?? suggestions[0];
    switch (event.key) {
      case "Enter":
        return chosen ? () => accept(chosen) : submit;
      case "Tab":
        if (offered) {
          return () => accept(offered);
        }
        return available.length > 0 ? () => setAsked(true) : undefined;
      case "Escape":
        return () => {
          showList(false);
          if (!isListOpen) {
            terminal.cancel();
          }
        };
      case "ArrowUp":
        if (isListOpen) {
          return () => setSelected((selected > 0 ? selected : suggestions.length) - 1);
        }
        return input.slice(0, selectionStart).includes("\n") ? undefined : () => browseHistory(1);
      case "ArrowDown":
        if (isListOpen) {
          return () => setSelected((selected + 1) % suggestions.length);
        }
        return input.includes("\n", selectionEnd) ? undefined : () => browseHistory(-1);
      default:
        return undefined;
    }
  }

  return (
    <div
      className="cli-prompt"
      onBlur={(event) => event.currentTarget.contains(event.relatedTarget) || showList(false)}
    >
      {isListOpen && <Suggestions id={`${id}-list`} suggestions={suggestions} selected={selected} onAccept={accept} />}
      <div id={`${id}-hint`} className="cli-hint small">
        {inputNotice ? (
          <p className="cli-error" role="alert">
            {inputNotice}
          </p>
        ) : hints.doc ? (
          <>
            <CommandSyntax doc={hints.doc} current={hints.current} />
            <p className="muted">{hints.doc.summary}</p>
          </>
        ) : (
          <p className="muted">
            {transaction
              ? "Nothing is sent until EXEC. DISCARD drops the transaction."
              : "Tab completes, ↑ and ↓ recall earlier commands, and “help” explains the rest."}
          </p>
        )}
      </div>
      <div className="cli-input">
        {transaction ? (
          <Badge tone="warning">
            MULTI · {transaction.length}
            <span className="wide-only">queued</span>
          </Badge>
        ) : (
          <ChevronRight aria-hidden />
        )}
        <textarea
          ref={inputRef}
          className="mono grow"
          aria-label="Command"
          aria-autocomplete="list"
          aria-haspopup="listbox"
          aria-controls={isListOpen ? `${id}-list` : undefined}
          aria-activedescendant={chosen && `${id}-list-${selected}`}
          aria-describedby={`${id}-hint`}
          placeholder="Type a command"
          rows={input.split("\n", 6).length}
          value={input}
          autoFocus={matchMedia("(pointer: fine)").matches}
          autoCapitalize="off"
          autoComplete="off"
          autoCorrect="off"
          spellCheck={false}
          enterKeyHint="send"
          onChange={({ target }) => {
            terminal.setInput(target.value);
            setCaret(target.selectionStart);
            showList(true);
          }}
          onSelect={({ currentTarget: { selectionStart } }) => {
            if (selectionStart !== caret) {
              setCaret(selectionStart);
              showList(false);
            }
          }}
          onKeyDown={(event) => {
            const action = actionOf(event);
            if (action !== undefined) {
              event.preventDefault();
              action();
            }
          }}
        />
        <Button
          size="sm"
          variant={isBusy ? "secondary" : "primary"}
          icon={isBusy ? Square : CornerDownLeft}
          onPress={() => {
            if (isBusy) {
              terminal.cancel();
            } else {
              submit();
            }
            inputRef.current?.focus();
          }}
        >
          {isBusy ? "Cancel" : "Run"}
        </Button>
      </div>
      <span className="visually-hidden" role="status">
        {isListOpen && plural(suggestions.length, "suggestion")}
      </span>
    </div>
  );
}
