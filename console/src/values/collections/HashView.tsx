// SPDX-License-Identifier: Apache-2.0
import { Timer } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { fromEscaped } from "../../lib/bytes";
import { formatDuration } from "../../lib/format";
import { useDebounced } from "../../lib/useDebounced";
import { BytesText } from "../../ui/BytesText";
import { TextField } from "../../ui/fields";
import { Badge } from "../../ui/layout";
import { bytesOf, draftOf, EMPTY_DRAFT } from "../bytes/draft";
import { DraftField, ESCAPES_HINT } from "../bytes/DraftField";
import { ElementCell, labelOf } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { ChangeDialog, EditDialog, RemoveDialog } from "../common/dialogs";
import { FilterField, PagedTable, RowActions, type Column } from "../common/PagedTable";
import { isWhole } from "../common/paging";
import { addField, editField, readField, readFields, removeField, type Field } from "./hash";

function secondsUntil(epochMillis: number): number {
  return Math.ceil((epochMillis - Date.now()) / 1000);
}

function Countdown({ toMillis }: { toMillis: number }): ReactNode {
  const [, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTick((tick) => tick + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  const seconds = secondsUntil(toMillis);
  return (
    <Badge tone={seconds > 0 ? "warning" : "danger"} icon={Timer}>
      {seconds > 0 ? formatDuration(seconds * 1000) : "expired"}
    </Badge>
  );
}

const COLUMNS: Column<Field>[] = [
  { title: "Field", className: "value-name", cell: ({ name }) => <ElementCell title="Field" element={name} /> },
  { title: "Value", cell: ({ value }) => <ElementCell title="Value" element={value} /> },
];

const TTL_COLUMN: Column<Field> = {
  title: "TTL",
  className: "value-medium",
  cell: ({ expiresAtMillis }) => expiresAtMillis !== undefined && <Countdown toMillis={expiresAtMillis} />,
};

function ttlOf(text: string): number | "none" {
  return text === "" ? "none" : Number(text);
}

function TtlField(props: { value: string; onChange: (value: string) => void; hint: string }): ReactNode {
  const isValid = /^([1-9]\d{0,9})?$/.test(props.value);
  const error = isValid ? undefined : "Enter a whole number from 1 to 9999999999, or nothing.";
  return <TextField {...props} label="TTL in seconds" inputMode="numeric" placeholder="No expiry" error={error} />;
}

function AddDialog(): ReactNode {
  const { target } = useValue();
  const [name, setName] = useState("");
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [ttl, setTtl] = useState("");
  return (
    <ChangeDialog
      title="Add a field"
      submitLabel="Add"
      done="Added the field"
      isWide
      onSubmit={() => addField(target, fromEscaped(name), bytesOf(draft), ttlOf(ttl))}
    >
      <TextField label="Field" isMono autoFocus value={name} onChange={setName} hint={ESCAPES_HINT} />
      <DraftField label="Value" draft={draft} onChange={setDraft} rows={5} />
      <TtlField value={ttl} onChange={setTtl} hint="Applies to this field only." />
    </ChangeDialog>
  );
}

function EditFieldDialog({ field: { name, value, expiresAtMillis } }: { field: Field }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(() => draftOf(value.bytes));
  const [remaining] = useState(expiresAtMillis === undefined ? "" : String(Math.max(1, secondsUntil(expiresAtMillis))));
  const [ttl, setTtl] = useState<string>();
  return (
    <EditDialog
      title={`Edit the field ${labelOf(name.bytes)}`}
      seen={value.bytes}
      save={(expected) =>
        editField(target, name.bytes, expected, bytesOf(draft), ttl === undefined ? "keep" : ttlOf(ttl))
      }
      conflict={{
        reload: () => readField(target, name.bytes),
        show: (bytes) => <BytesText bytes={bytes} max={2048} />,
      }}
    >
      <DraftField label="Value" draft={draft} onChange={setDraft} autoFocus />
      <TtlField value={ttl ?? remaining} onChange={setTtl} hint="The field keeps its expiry unless you change this." />
    </EditDialog>
  );
}

export function HashView(): ReactNode {
  const { target } = useValue();
  const [typed, setTyped] = useState("");
  const filter = useDebounced(typed);
  const actions = (field: Field): ReactNode =>
    isWhole(field.name) &&
    isWhole(field.value) && (
      <RowActions
        what={labelOf(field.name.bytes)}
        edit={<EditFieldDialog field={field} />}
        remove={
          <RemoveDialog noun="field" onSubmit={() => removeField(target, field.name.bytes, field.value.bytes)}>
            <BytesText bytes={field.name.bytes} />
          </RemoveDialog>
        }
      />
    );
  return (
    <>
      <div className="value-toolbar">
        <FilterField label="Filter fields" value={typed} onChange={setTyped} />
        <AddButton label="Add field" dialog={<AddDialog />} />
      </div>
      <PagedTable
        nouns={["field", "fields"]}
        listing={[filter]}
        isFiltered={filter !== ""}
        load={(position, signal) => readFields(target, filter, position, signal)}
        columns={(rows) => (rows.some((row) => row.expiresAtMillis) ? [...COLUMNS, TTL_COLUMN] : COLUMNS)}
        actions={actions}
      />
    </>
  );
}
