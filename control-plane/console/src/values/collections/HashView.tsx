// SPDX-License-Identifier: Apache-2.0
import { Timer } from "lucide-react";
import { useState, type ReactNode } from "react";
import { fromEscaped } from "../../lib/bytes";
import { useDebounced } from "../../lib/useDebounced";
import { BytesText, ESCAPES_HINT } from "../../ui/BytesText";
import { TextField } from "../../ui/fields";
import { FilterField } from "../../ui/FilterField";
import { Badge } from "../../ui/layout";
import { bytesOf, draftOf, EMPTY_DRAFT } from "../bytes/draft";
import { DraftField } from "../bytes/DraftField";
import { ElementCell, labelOf } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { Countdown } from "../common/Countdown";
import { ChangeDialog, EditDialog, RemoveDialog } from "../common/dialogs";
import { PagedTable, RowActions, type Column } from "../common/PagedTable";
import { isWhole } from "../common/paging";
import { NO_TTL, parseTtl, type TtlInput } from "../common/ttl";
import { TtlField } from "../common/TtlField";
import { addField, editField, readField, readFields, removeField, type Field } from "./hash";

function secondsUntil(epochMillis: number): number {
  return Math.ceil((epochMillis - Date.now()) / 1000);
}

const COLUMNS: Column<Field>[] = [
  { title: "Field", className: "value-name", cell: ({ name }) => <ElementCell title="Field" element={name} /> },
  { title: "Value", cell: ({ value }) => <ElementCell title="Value" element={value} /> },
];

const TTL_COLUMN: Column<Field> = {
  title: "TTL",
  className: "value-medium",
  cell: ({ expiresAtMillis }) =>
    expiresAtMillis !== undefined && (
      <Badge tone="warning" icon={Timer}>
        <Countdown key={expiresAtMillis} expiresAt={expiresAtMillis} />
      </Badge>
    ),
};

function ttlOf(input: TtlInput): number | "none" {
  return parseTtl(input).millis ?? "none";
}

function AddDialog(): ReactNode {
  const { target } = useValue();
  const [name, setName] = useState("");
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [ttl, setTtl] = useState(NO_TTL);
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
  const [ttl, setTtl] = useState<TtlInput>();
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
      <TtlField
        value={ttl ?? { ...NO_TTL, amount: remaining }}
        isStored={ttl === undefined}
        onChange={setTtl}
        hint="The field keeps its expiry unless you change this."
      />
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
        <FilterField className="value-filter" label="Filter fields" value={typed} onChange={setTyped} />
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
