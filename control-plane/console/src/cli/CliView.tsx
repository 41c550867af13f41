// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Eraser, RefreshCw } from "lucide-react";
import { useMemo, useRef, useSyncExternalStore, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { Button, IconButton } from "../ui/Button";
import { ConfirmDialog } from "../ui/dialogs";
import { Segmented, TextField } from "../ui/fields";
import { Badge } from "../ui/layout";
import { messageOf, Notice } from "../ui/states";
import { docsQuery } from "./docs";
import { BAD_BOUND, explain, headerOf, LEVELS, type LevelChoice } from "./levels";
import { Prompt } from "./Prompt";
import { Scrollback } from "./Scrollback";
import { terminalOf } from "./terminal";
import "./cli.css";

interface LevelSwitchProps {
  choice: LevelChoice;
  databaseLevel: string;
  onChange: (choice: LevelChoice) => void;
}

function LevelSwitch({ choice, databaseLevel, onChange }: LevelSwitchProps): ReactNode {
  const isValid = headerOf(choice, databaseLevel) !== undefined;
  return (
    <>
      <span className="cli-label wide-only" aria-hidden>
        Consistency
      </span>
      <Segmented
        label="Consistency"
        options={LEVELS}
        value={choice.level}
        onChange={(level) => onChange({ ...choice, level })}
      />
      {choice.level === "bounded" && (
        <div className="row muted small">
          <TextField
            className="cli-bound"
            label="Bound in milliseconds"
            isLabelHidden
            inputMode="numeric"
            isInvalid={!isValid}
            value={choice.bound}
            onChange={(bound) => onChange({ ...choice, bound })}
          />
          ms
        </div>
      )}
      <p className={`cli-explanation small ${isValid ? "muted" : "cli-error"}`} aria-live="polite">
        {isValid ? explain(choice, databaseLevel) : BAD_BOUND}
      </p>
    </>
  );
}

export default function CliView(): ReactNode {
  const database = useDatabase();
  const { canWriteData } = useCaller();
  const id = database.database_id;
  const terminal = useMemo(() => terminalOf(id), [id]);
  const state = useSyncExternalStore(terminal.subscribe, terminal.state);
  const docs = useQuery(docsQuery(terminal.redis));
  const inputRef = useRef<HTMLTextAreaElement>(null);
  const { confirmation } = state;
  const databaseLevel = database.consistency.rest;

  return (
    <section key={id} className="cli card" aria-label="Command line">
      <div className="cli-toolbar row">
        <LevelSwitch choice={state.choice} databaseLevel={databaseLevel} onChange={(next) => terminal.choose(next)} />
        {state.number !== 0 && <Badge tone="accent">db{state.number}</Badge>}
        {!canWriteData && <Badge>Read-only</Badge>}
        <IconButton icon={Eraser} label="Clear the screen" onPress={() => terminal.clear()} />
      </div>
      {docs.error && !docs.data && (
        <Notice tone="warning">
          <div className="row">
            <span className="grow">Hints and completion are not available. {messageOf(docs.error)}</span>
            <Button size="sm" icon={RefreshCw} isPending={docs.isFetching} onPress={() => void docs.refetch()}>
              Try again
            </Button>
          </div>
        </Notice>
      )}
      <Scrollback
        entries={state.entries}
        databaseId={id}
        docs={docs.data}
        onExample={(text) => {
          terminal.setInput(text);
          inputRef.current?.focus();
        }}
      />
      <Prompt terminal={terminal} state={state} docs={docs.data} databaseLevel={databaseLevel} inputRef={inputRef} />
      {confirmation && (
        <ConfirmDialog
          key={state.entries.at(-1)?.id}
          title={`Run ${confirmation.command}?`}
          submitLabel="Delete all keys"
          phrase={database.database_name}
          onSubmit={async () => confirmation.decide(true)}
          onClose={() => confirmation.decide(false)}
        >
          <p>
            This deletes every key of <b>{database.database_name}</b>
            {confirmation.command === "FLUSHDB" && ` in numbered database ${state.number}`}, in all regions. It cannot
            be undone.
          </p>
        </ConfirmDialog>
      )}
    </section>
  );
}
