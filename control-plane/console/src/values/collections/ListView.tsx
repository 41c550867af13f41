// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { BytesText } from "../../ui/BytesText";
import { Segmented, type Option } from "../../ui/fields";
import { bytesOf, draftOf, EMPTY_DRAFT } from "../bytes/draft";
import { DraftField } from "../bytes/DraftField";
import { ElementCell } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { ChangeDialog, EditDialog, RemoveDialog } from "../common/dialogs";
import { PagedTable, RowActions, type Column } from "../common/PagedTable";
import { isWhole } from "../common/paging";
import { editItem, pushItem, readItem, readItems, removeItem, type ListEnd, type ListItem } from "./list";

const ENDS: Option<ListEnd>[] = [
  { value: "head", label: "At the head" },
  { value: "tail", label: "At the tail" },
];

const COLUMNS: Column<ListItem>[] = [
  { title: "Index", className: "value-index", cell: ({ index }) => index },
  { title: "Element", cell: ({ index, value }) => <ElementCell title={`Element ${index}`} element={value} /> },
];

function PushDialog(): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [end, setEnd] = useState<ListEnd>("tail");
  return (
    <ChangeDialog
      title="Push an element"
      submitLabel="Push"
      done={`Pushed the element at the ${end}`}
      isWide
      onSubmit={() => pushItem(target, end, bytesOf(draft))}
    >
      <Segmented label="End of the list" options={ENDS} value={end} onChange={setEnd} />
      <DraftField label="Element" draft={draft} onChange={setDraft} rows={5} autoFocus />
    </ChangeDialog>
  );
}

function EditItemDialog({ item: { index, value } }: { item: ListItem }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(() => draftOf(value.bytes));
  return (
    <EditDialog
      title={`Edit element ${index}`}
      seen={value.bytes}
      save={(expected) => editItem(target, index, expected, bytesOf(draft))}
      conflict={{ reload: () => readItem(target, index), show: (bytes) => <BytesText bytes={bytes} max={2048} /> }}
    >
      <DraftField label="Element" draft={draft} onChange={setDraft} autoFocus />
    </EditDialog>
  );
}

export function ListView(): ReactNode {
  const { target } = useValue();
  const actions = (item: ListItem): ReactNode =>
    isWhole(item.value) && (
      <RowActions
        what={`element ${item.index}`}
        edit={<EditItemDialog item={item} />}
        remove={
          <RemoveDialog noun="element" onSubmit={() => removeItem(target, item.index, item.value.bytes)}>
            <BytesText bytes={item.value.bytes} />
          </RemoveDialog>
        }
      />
    );
  return (
    <>
      <div className="value-toolbar">
        <span className="muted">From head to tail</span>
        <AddButton label="Push element" dialog={<PushDialog />} />
      </div>
      <PagedTable
        nouns={["element", "elements"]}
        listing={[]}
        isIndexed
        load={(position, signal) => readItems(target, position, signal)}
        columns={COLUMNS}
        actions={actions}
      />
    </>
  );
}
