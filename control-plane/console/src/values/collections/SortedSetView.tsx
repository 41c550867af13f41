// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useDebounced } from "../../lib/useDebounced";
import { BytesText } from "../../ui/BytesText";
import { Checkbox, Segmented, TextField, type Option } from "../../ui/fields";
import { FilterField } from "../../ui/FilterField";
import { bytesOf, draftOf, EMPTY_DRAFT } from "../bytes/draft";
import { DraftField } from "../bytes/DraftField";
import { ElementCell, labelOf } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { ChangeDialog, EditDialog, RemoveDialog } from "../common/dialogs";
import { PagedTable, RowActions, type Column } from "../common/PagedTable";
import { isWhole } from "../common/paging";
import {
  addScored,
  editScored,
  readMatches,
  readRanks,
  readScore,
  removeScored,
  roundedScore,
  scoreProblem,
  type Order,
  type Scored,
} from "./sortedSet";
import { positionOf } from "./geo";

const ORDERS: Option<Order>[] = [
  { value: "ascending", label: "Lowest" },
  { value: "descending", label: "Highest" },
];

const RANK_COLUMN: Column<Scored> = { title: "Rank", className: "value-index", cell: ({ rank }) => rank };

const COLUMNS: Column<Scored>[] = [
  { title: "Member", cell: ({ member }) => <ElementCell title="Member" element={member} /> },
  { title: "Score", className: "value-score", cell: ({ score }) => <code className="json-number">{score}</code> },
];

function Position({ score }: { score: string }): ReactNode {
  const position = positionOf(score);
  return position ? <code>{`${position.longitude.toFixed(6)}, ${position.latitude.toFixed(6)}`}</code> : "–";
}

const GEO_COLUMNS: Column<Scored>[] = [
  ...COLUMNS.slice(0, 1),
  { title: "Longitude, latitude", className: "value-score", cell: ({ score }) => <Position score={score} /> },
];

function ScoreField(props: { value: string; onChange: (value: string) => void; autoFocus?: boolean }): ReactNode {
  const score = props.value.trim();
  const rounded = roundedScore(score);
  return (
    <TextField
      {...props}
      label="Score"
      isMono
      isRequired
      error={props.value === "" ? undefined : scoreProblem(score)}
      hint={rounded ? `A score is a 64-bit float, so this is stored as ${rounded}.` : "A number, inf or -inf."}
    />
  );
}

function AddDialog(): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [score, setScore] = useState("");
  return (
    <ChangeDialog
      title="Add a member"
      submitLabel="Add"
      done="Added the member"
      isWide
      onSubmit={() => addScored(target, bytesOf(draft), score.trim())}
    >
      <DraftField label="Member" draft={draft} onChange={setDraft} rows={3} autoFocus />
      <ScoreField value={score} onChange={setScore} />
    </ChangeDialog>
  );
}

function EditMemberDialog({ row }: { row: Scored }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(() => draftOf(row.member.bytes));
  const [score, setScore] = useState(row.score);
  return (
    <EditDialog
      title="Edit the member"
      seen={row.score}
      save={(expected) => editScored(target, { ...row, score: expected }, bytesOf(draft), score.trim())}
      conflict={{ reload: () => readScore(target, row.member.bytes), show: (current) => <code>Score {current}</code> }}
    >
      <DraftField label="Member" draft={draft} onChange={setDraft} rows={3} />
      <ScoreField value={score} onChange={setScore} autoFocus />
    </EditDialog>
  );
}

export function SortedSetView(): ReactNode {
  const { target } = useValue();
  const [typed, setTyped] = useState("");
  const [order, setOrder] = useState<Order>("ascending");
  const [isGeo, setGeo] = useState(false);
  const columns = isGeo ? GEO_COLUMNS : COLUMNS;
  const filter = useDebounced(typed);
  const isFiltered = filter !== "";
  const actions = (row: Scored): ReactNode =>
    isWhole(row.member) && (
      <RowActions
        what={labelOf(row.member.bytes)}
        edit={<EditMemberDialog row={row} />}
        remove={
          <RemoveDialog noun="member" onSubmit={() => removeScored(target, row)}>
            <BytesText bytes={row.member.bytes} />
          </RemoveDialog>
        }
      />
    );
  return (
    <>
      <div className="value-toolbar">
        <FilterField className="value-filter" label="Filter members" value={typed} onChange={setTyped} />
        {isFiltered ? (
          <span className="muted small">Matches are not sorted</span>
        ) : (
          <Segmented label="Order" options={ORDERS} value={order} onChange={setOrder} />
        )}
        <Checkbox label="Coordinates" isSelected={isGeo} onChange={setGeo} />
        <AddButton label="Add member" dialog={<AddDialog />} />
      </div>
      <PagedTable
        nouns={["member", "members"]}
        listing={[filter, order]}
        isFiltered={isFiltered}
        isIndexed={!isFiltered}
        load={(position, signal) =>
          isFiltered ? readMatches(target, filter, position, signal) : readRanks(target, order, position, signal)
        }
        columns={isFiltered ? columns : [RANK_COLUMN, ...columns]}
        actions={actions}
      />
    </>
  );
}
