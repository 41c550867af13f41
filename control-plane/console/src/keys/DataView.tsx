// SPDX-License-Identifier: Apache-2.0
import { useQueryClient } from "@tanstack/react-query";
import { KeyRound, Unlink } from "lucide-react";
import { useEffect, useMemo, useRef, useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { fromLatin1, toLatin1, type Bytes } from "../lib/bytes";
import { EmptyState } from "../ui/states";
import { toast } from "../ui/toast";
import { DeleteBranchDialog } from "./DeleteBranchDialog";
import { DeleteKeyDialog } from "./keyDialogs";
import type { Name } from "./keyList";
import { KeyListPane } from "./KeyListPane";
import { KeyPane } from "./KeyPane";
import "./keys.css";
import { NewKeyDialog } from "./NewKeyDialog";
import { Numbered } from "../ui/Numbered";
import type { BranchRow } from "./tree";
import { useKeyBrowser } from "./useKeyBrowser";
import { useSelectedKey } from "./useSelectedKey";

type OpenDialog = { kind: "new" } | { kind: "key"; name: Name } | BranchRow;

function NothingSelected({ isMalformed }: { isMalformed: boolean }): ReactNode {
  return (
    <section className="card keys-pane keys-detail" aria-label="Selected key">
      <div className="keys-placeholder">
        {isMalformed ? (
          <EmptyState icon={Unlink} title="This address names no key">
            The link may be incomplete. Choose a key from the list.
          </EmptyState>
        ) : (
          <EmptyState icon={KeyRound} title="No key selected">
            Choose a key, or type its exact name into the filter. In the list, the arrow keys move and expand, and Enter
            opens.
          </EmptyState>
        )}
      </div>
    </section>
  );
}

/** The keys on the left, and the selected one on the right. */
function Panes(): ReactNode {
  const id = useDatabase().database_id;
  const { canWriteData } = useCaller();
  const client = useQueryClient();
  const browser = useKeyBrowser();
  const { scan } = browser;
  const { selected, isMalformed, select } = useSelectedKey();
  const selectedBytes = useMemo(() => (selected === undefined ? undefined : fromLatin1(selected)), [selected]);
  const [dialog, setDialog] = useState<OpenDialog>();
  const [reopenings, setReopenings] = useState(0);
  const closeDialog = (): void => setDialog(undefined);

  // A change of selection can remove or hide the focused control. The focus then goes to the pane that is showing.
  const view = useRef<HTMLDivElement>(null);
  const focusedFor = useRef(selected);
  useEffect(() => {
    if (dialog !== undefined || focusedFor.current === selected) {
      return;
    }
    focusedFor.current = selected;
    if (document.activeElement === document.body || !document.activeElement?.checkVisibility()) {
      const targets = [".keys-tree", ".keys-filter input", ".keys-back button"];
      const elements = targets.map((target) => view.current?.querySelector<HTMLElement>(target));
      elements.find((element) => element?.checkVisibility())?.focus();
    }
  }, [selected, dialog]);

  /** Opens a key that was just created or renamed. Its pane adds it to the list, unless a pattern is set. */
  function openNew(name: Bytes, options?: { replace: boolean }): void {
    client.removeQueries({ queryKey: ["database", id, "value"] });
    select(toLatin1(name), options);
    if (toLatin1(name) === selected) {
      setReopenings((count) => count + 1);
    }
    (scan.filter.glob === undefined ? browser.recount : browser.rescan)();
  }

  function forget(names: readonly Name[]): void {
    scan.remove(names);
    if (selected !== undefined && names.includes(selected)) {
      select(undefined, { replace: true });
    }
  }

  return (
    <div ref={view} className={selected === undefined ? "keys-view" : "keys-view has-selection"}>
      <KeyListPane
        browser={browser}
        selected={selected}
        onOpen={select}
        onCreate={canWriteData ? () => setDialog({ kind: "new" }) : undefined}
        onDelete={canWriteData ? setDialog : undefined}
      />
      {selected === undefined || selectedBytes === undefined ? (
        <NothingSelected isMalformed={isMalformed} />
      ) : (
        <KeyPane
          key={`${reopenings} ${selected}`}
          name={selectedBytes}
          onSeen={(type) => {
            if (type === null) {
              scan.remove([selected]);
              browser.recount();
            } else {
              scan.put(selected, type);
            }
          }}
          onRenamed={(to) => {
            scan.remove([selected]);
            openNew(to, { replace: true });
          }}
          onDelete={() => setDialog({ kind: "key", name: selected })}
          onBack={() => select(undefined)}
        />
      )}
      {dialog?.kind === "new" && (
        <NewKeyDialog
          onCreated={(name) => {
            toast("Created the key");
            openNew(name);
          }}
          onClose={closeDialog}
        />
      )}
      {dialog?.kind === "key" && (
        <DeleteKeyDialog
          name={fromLatin1(dialog.name)}
          onDeleted={() => {
            forget([dialog.name]);
            browser.recount();
          }}
          onClose={closeDialog}
        />
      )}
      {dialog?.kind === "branch" && (
        <DeleteBranchDialog
          branch={dialog}
          total={browser.total}
          onRemoved={forget}
          onEnded={({ status, inDoubt }) => {
            if (status === "complete") {
              scan.removeBranch(dialog.name);
            }
            (inDoubt > 0 ? browser.rescan : browser.recount)();
          }}
          onClose={closeDialog}
        />
      )}
    </div>
  );
}

/** The tab "Data". */
export default function DataView(): ReactNode {
  return (
    <Numbered>
      <Panes />
    </Numbered>
  );
}
