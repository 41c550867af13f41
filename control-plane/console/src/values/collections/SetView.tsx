// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import type { Bytes } from "../../lib/bytes";
import { useDebounced } from "../../lib/useDebounced";
import { BytesText } from "../../ui/BytesText";
import { FilterField } from "../../ui/FilterField";
import { bytesOf, draftOf, EMPTY_DRAFT } from "../bytes/draft";
import { DraftField } from "../bytes/DraftField";
import { ElementCell, labelOf } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { ChangeDialog, EditDialog, RemoveDialog } from "../common/dialogs";
import { PagedTable, RowActions, type Column } from "../common/PagedTable";
import { isWhole, type Element } from "../common/paging";
import { addMember, readMembers, removeMember, replaceMember } from "./set";

const COLUMNS: Column<Element>[] = [
  { title: "Member", cell: (member) => <ElementCell title="Member" element={member} /> },
];

function AddDialog(): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  return (
    <ChangeDialog
      title="Add a member"
      submitLabel="Add"
      done="Added the member"
      isWide
      onSubmit={() => addMember(target, bytesOf(draft))}
    >
      <DraftField label="Member" draft={draft} onChange={setDraft} rows={3} autoFocus />
    </ChangeDialog>
  );
}

function EditMemberDialog({ member }: { member: Bytes }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(() => draftOf(member));
  return (
    <EditDialog title="Edit the member" seen={member} save={(seen) => replaceMember(target, seen, bytesOf(draft))}>
      <DraftField label="Member" draft={draft} onChange={setDraft} rows={3} autoFocus />
    </EditDialog>
  );
}

export function SetView(): ReactNode {
  const { target } = useValue();
  const [typed, setTyped] = useState("");
  const filter = useDebounced(typed);
  const actions = (member: Element): ReactNode =>
    isWhole(member) && (
      <RowActions
        what={labelOf(member.bytes)}
        edit={<EditMemberDialog member={member.bytes} />}
        remove={
          <RemoveDialog noun="member" onSubmit={() => removeMember(target, member.bytes)}>
            <BytesText bytes={member.bytes} />
          </RemoveDialog>
        }
      />
    );
  return (
    <>
      <div className="value-toolbar">
        <FilterField className="value-filter" label="Filter members" value={typed} onChange={setTyped} />
        <AddButton label="Add member" dialog={<AddDialog />} />
      </div>
      <PagedTable
        nouns={["member", "members"]}
        listing={[filter]}
        isFiltered={filter !== ""}
        load={(position, signal) => readMembers(target, filter, position, signal)}
        columns={COLUMNS}
        actions={actions}
      />
    </>
  );
}
