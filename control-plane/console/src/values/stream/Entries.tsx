// SPDX-License-Identifier: Apache-2.0
import { Plus, Rows3, X } from "lucide-react";
import { useState, type ReactNode } from "react";
import { createPortal } from "react-dom";
import { fromEscaped, fromText } from "../../lib/bytes";
import { formatCount, formatDateTime } from "../../lib/format";
import { useDebounced } from "../../lib/useDebounced";
import { Button, IconButton } from "../../ui/Button";
import { BytesText, ESCAPES_HINT } from "../../ui/BytesText";
import { Dialog } from "../../ui/dialogs";
import { Checkbox, TextField } from "../../ui/fields";
import { FilterField } from "../../ui/FilterField";
import { EmptyState, Notice } from "../../ui/states";
import { ElementCell } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { ChangeDialog, RemoveDialog } from "../common/dialogs";
import { PagedTable, RowActions, type Column } from "../common/PagedTable";
import { PAGE_ROWS } from "../common/paging";
import { addEntry, isStreamId, readEntries, removeEntry, timeOf, type Entry } from "./commands";

const FIELDS_PER_ROW = 6;
const FIELD_BYTES = 60;

function EntryDialog({ entry }: { entry: Entry }): ReactNode {
  const { closeDialog } = useValue();
  const [from, setFrom] = useState(0);
  const close = (): void => closeDialog(false);
  return (
    <Dialog title={`Entry ${entry.id}`} isWide onClose={close}>
      <div className="value value-framed">
        <div className="value-body">
          <table className="table value-table" aria-label="fields">
            <thead>
              <tr>
                <th className="value-name">Field</th>
                <th>Value</th>
              </tr>
            </thead>
            <tbody>
              {entry.fields.slice(from, from + PAGE_ROWS).map(({ name, value }, i) => (
                <tr key={from + i}>
                  <td className="value-name">
                    <ElementCell title="Field" element={name} />
                  </td>
                  <td>
                    <ElementCell title="Value" element={value} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </div>
      <div className="row dialog-actions">
        {from > 0 && <Button onPress={() => setFrom(from - PAGE_ROWS)}>Previous fields</Button>}
        {from + PAGE_ROWS < entry.fields.length && (
          <Button onPress={() => setFrom(from + PAGE_ROWS)}>Next fields</Button>
        )}
        <Button onPress={close}>Close</Button>
      </div>
    </Dialog>
  );
}

function FieldsCell({ entry }: { entry: Entry }): ReactNode {
  const { openDialog } = useValue();
  const hidden = entry.fields.length - FIELDS_PER_ROW;
  return (
    <button
      type="button"
      className="value-cell value-chips"
      aria-haspopup="dialog"
      onClick={() => openDialog(<EntryDialog entry={entry} />)}
    >
      {entry.fields.slice(0, FIELDS_PER_ROW).map(({ name, value }, i) => (
        <span key={i} className="value-chip truncate">
          <span className="muted">
            <BytesText bytes={name.bytes} max={FIELD_BYTES} />
          </span>{" "}
          <BytesText bytes={value.bytes} max={FIELD_BYTES} />
        </span>
      ))}
      {hidden > 0 && <span className="muted small">and {formatCount(hidden)} more</span>}
    </button>
  );
}

export function EntryId({ id }: { id: string }): ReactNode {
  const time = timeOf(id);
  return (
    <>
      <code>{id}</code>
      {time !== undefined && <div className="muted small">{formatDateTime(time)}</div>}
    </>
  );
}

const COLUMNS: Column<Entry>[] = [
  { title: "ID", className: "value-id", cell: ({ id }) => <EntryId id={id} /> },
  { title: "Fields", cell: (entry) => <FieldsCell entry={entry} /> },
];

function AddDialog(): ReactNode {
  const { target } = useValue();
  const [id, setId] = useState("");
  const [fields, setFields] = useState([{ name: "", value: "" }]);
  const [hasEscapes, setHasEscapes] = useState(false);
  const encode = hasEscapes ? fromEscaped : fromText;
  const isValidId = id === "" || id === "*" || isStreamId(id.replace(/-\*$/, "-0"));
  const submit = (): Promise<void> =>
    addEntry(
      target,
      id || "*",
      fields.flatMap(({ name, value }) => [encode(name), encode(value)]),
    );
  return (
    <ChangeDialog title="Add an entry" submitLabel="Add" done="Added the entry" isWide onSubmit={submit}>
      {fields.map((field, i) => (
        <div key={i} className="value-pair">
          <TextField
            label={`Field ${i + 1}`}
            isMono
            isRequired
            autoFocus
            value={field.name}
            onChange={(name) => setFields(fields.with(i, { ...field, name }))}
          />
          <TextField
            label={`Value ${i + 1}`}
            isMono
            rows={1}
            value={field.value}
            onChange={(value) => setFields(fields.with(i, { ...field, value }))}
          />
          <IconButton
            icon={X}
            label={`Remove field ${i + 1}`}
            isDisabled={fields.length === 1}
            onPress={() => setFields(fields.toSpliced(i, 1))}
          />
        </div>
      ))}
      <div className="row">
        <Button size="sm" icon={Plus} onPress={() => setFields([...fields, { name: "", value: "" }])}>
          Another field
        </Button>
      </div>
      <Checkbox label="Decode escapes" hint={ESCAPES_HINT} isSelected={hasEscapes} onChange={setHasEscapes} />
      <TextField
        label="ID"
        isMono
        placeholder="Generated from the time"
        value={id}
        onChange={setId}
        error={isValidId ? undefined : "Enter an ID such as 1700000000000-0, or nothing."}
      />
    </ChangeDialog>
  );
}

export function Entries({ toolbar }: { toolbar: HTMLElement }): ReactNode {
  const { target } = useValue();
  const [typed, setTyped] = useState("");
  const start = useDebounced(typed.trim());
  const newestId = isStreamId(start) ? start : "+";
  const actions = ({ id }: Entry): ReactNode => (
    <RowActions
      what={id}
      remove={
        <RemoveDialog noun="entry" onSubmit={() => removeEntry(target, id)}>
          <code>{id}</code>
        </RemoveDialog>
      }
    />
  );
  return (
    <>
      {createPortal(
        <>
          <FilterField className="value-filter" label="Up to ID" value={typed} onChange={setTyped} />
          <AddButton label="Add entry" dialog={<AddDialog />} />
        </>,
        toolbar,
      )}
      {start !== "" && !isStreamId(start) && (
        <Notice tone="warning">Enter an ID such as 1700000000000-0, or a time in milliseconds.</Notice>
      )}
      <PagedTable
        nouns={["entry", "entries"]}
        listing={["entries", newestId]}
        isFiltered={newestId !== "+"}
        load={(position, signal) => readEntries(target, newestId, position, signal)}
        columns={COLUMNS}
        actions={actions}
        empty={
          <EmptyState icon={Rows3} title="No entries">
            Entries that are added with XADD appear here, newest first.
          </EmptyState>
        }
      />
    </>
  );
}
