// SPDX-License-Identifier: Apache-2.0
import { ArrowLeft, CheckCheck, Trash2, Users } from "lucide-react";
import { useState, type ReactNode } from "react";
import { createPortal } from "react-dom";
import { fromEscaped, toLatin1, type Bytes } from "../../lib/bytes";
import { formatCount, formatDuration, plural } from "../../lib/format";
import { Button, IconButton } from "../../ui/Button";
import { BytesText, ESCAPES_HINT } from "../../ui/BytesText";
import { Segmented, Select, TextField, type Option } from "../../ui/fields";
import { Badge } from "../../ui/layout";
import { EmptyState } from "../../ui/states";
import { labelOf } from "../bytes/ElementCell";
import { AddButton } from "../common/AddButton";
import { useValue } from "../common/context";
import { ChangeDialog } from "../common/dialogs";
import { PagedTable, type Column } from "../common/PagedTable";
import {
  acknowledge,
  createGroup,
  destroyGroup,
  isStreamId,
  readConsumers,
  readGroups,
  readPending,
  type Consumer,
  type Group,
  type PendingEntry,
} from "./commands";
import { EntryId } from "./Entries";

const STARTS: Option<"$" | "0" | "id">[] = [
  { value: "$", label: "Only new entries" },
  { value: "0", label: "All entries" },
  { value: "id", label: "The entries after an ID" },
];

const DETAILS: Option<"pending" | "consumers">[] = [
  { value: "pending", label: "Pending" },
  { value: "consumers", label: "Consumers" },
];

const COUNT = "number value-count";

const CONSUMER_COLUMNS: Column<Consumer>[] = [
  { title: "Consumer", className: "truncate", cell: ({ name }) => <BytesText bytes={name} /> },
  { title: "Pending", className: COUNT, cell: ({ pending }) => formatCount(pending) },
  { title: "Idle", className: "number value-medium", cell: ({ idleMillis }) => formatDuration(idleMillis) },
];

const PENDING_COLUMNS: Column<PendingEntry>[] = [
  { title: "ID", className: "value-id", cell: ({ id }) => <EntryId id={id} /> },
  { title: "Consumer", className: "truncate", cell: ({ consumer }) => <BytesText bytes={consumer} /> },
  { title: "Idle", className: "number value-medium value-extra", cell: ({ idleMillis }) => formatDuration(idleMillis) },
  { title: "Deliveries", className: `${COUNT} value-extra`, cell: ({ deliveries }) => formatCount(deliveries) },
];

function Lag({ lag }: { lag?: number }): ReactNode {
  return lag === undefined ? (
    <Badge>unknown</Badge>
  ) : (
    <Badge tone={lag === 0 ? "success" : "warning"}>{formatCount(lag)}</Badge>
  );
}

function CreateDialog(): ReactNode {
  const { target } = useValue();
  const [name, setName] = useState("");
  const [start, setStart] = useState<"$" | "0" | "id">("$");
  const [id, setId] = useState("");
  return (
    <ChangeDialog
      title="Create a consumer group"
      submitLabel="Create"
      done="Created the group"
      onSubmit={() => createGroup(target, fromEscaped(name), start === "id" ? id : start)}
    >
      <TextField label="Name" isMono isRequired autoFocus value={name} onChange={setName} hint={ESCAPES_HINT} />
      <Select label="Deliver" options={STARTS} value={start} onChange={setStart} />
      {start === "id" && (
        <TextField
          label="ID"
          isMono
          isRequired
          value={id}
          onChange={setId}
          error={id === "" || isStreamId(id) ? undefined : "Enter an ID such as 1700000000000-0."}
        />
      )}
    </ChangeDialog>
  );
}

function DeleteGroupDialog({ group }: { group: Group }): ReactNode {
  const { target } = useValue();
  return (
    <ChangeDialog
      title={`Delete the group ${labelOf(group.name)}?`}
      submitLabel="Delete"
      done="Deleted the group"
      isDestructive
      onSubmit={() => destroyGroup(target, group.name)}
    >
      <p>
        Its position, {plural(group.consumers, "consumer")} and{" "}
        {plural(group.pending, "pending entry", "pending entries")} are forgotten. The stream keeps its entries.
      </p>
    </ChangeDialog>
  );
}

function AcknowledgeDialog({ group, id }: { group: Bytes; id: string }): ReactNode {
  const { target } = useValue();
  return (
    <ChangeDialog
      title={`Acknowledge ${id}?`}
      submitLabel="Acknowledge"
      done="Acknowledged the entry"
      onSubmit={() => acknowledge(target, group, id)}
    >
      <p>The group then treats the entry as processed, and does not deliver it again.</p>
    </ChangeDialog>
  );
}

function GroupDetails({ group, onBack }: { group: Bytes; onBack: () => void }): ReactNode {
  const { target, openDialog } = useValue();
  const [detail, setDetail] = useState<"pending" | "consumers">("pending");
  return (
    <>
      <div className="value-toolbar">
        <IconButton icon={ArrowLeft} label="All groups" autoFocus onPress={onBack} />
        <strong className="grow truncate">
          <BytesText bytes={group} />
        </strong>
        <Segmented label="Part of the group" options={DETAILS} value={detail} onChange={setDetail} />
      </div>
      {detail === "pending" ? (
        <PagedTable
          nouns={["pending entry", "pending entries"]}
          listing={[detail, toLatin1(group)]}
          load={(position, signal) => readPending(target, group, position, signal)}
          columns={PENDING_COLUMNS}
          actions={({ id }) => (
            <Button
              size="sm"
              aria-label={`Acknowledge ${id}`}
              onPress={() => openDialog(<AcknowledgeDialog group={group} id={id} />)}
            >
              Ack
            </Button>
          )}
          empty={
            <EmptyState icon={CheckCheck} title="Nothing is pending">
              Entries appear here from their delivery until they are acknowledged.
            </EmptyState>
          }
        />
      ) : (
        <PagedTable
          nouns={["consumer", "consumers"]}
          listing={[detail, toLatin1(group)]}
          isIndexed
          load={(position, signal) => readConsumers(target, group, position, signal)}
          columns={CONSUMER_COLUMNS}
          empty={
            <EmptyState icon={Users} title="No consumers">
              A consumer joins the group with its first XREADGROUP.
            </EmptyState>
          }
        />
      )}
    </>
  );
}

export function Groups({ toolbar }: { toolbar: HTMLElement }): ReactNode {
  const { target, openDialog } = useValue();
  const [opened, setOpened] = useState<Bytes>();
  if (opened !== undefined) {
    return <GroupDetails group={opened} onBack={() => setOpened(undefined)} />;
  }
  const columns: Column<Group>[] = [
    {
      title: "Group",
      cell: ({ name }) => (
        <button type="button" className="value-cell value-link" onClick={() => setOpened(name)}>
          <span className="truncate">
            <BytesText bytes={name} />
          </span>
        </button>
      ),
    },
    { title: "Consumers", className: `${COUNT} value-extra`, cell: ({ consumers }) => formatCount(consumers) },
    { title: "Pending", className: COUNT, cell: ({ pending }) => formatCount(pending) },
    { title: "Lag", className: COUNT, cell: ({ lag }) => <Lag lag={lag} /> },
    {
      title: "Last delivered",
      className: "value-id value-extra",
      cell: (group) => <EntryId id={group.lastDeliveredId} />,
    },
  ];
  return (
    <>
      {createPortal(<AddButton label="Create group" dialog={<CreateDialog />} />, toolbar)}
      <PagedTable
        nouns={["group", "groups"]}
        listing={["groups"]}
        isIndexed
        load={(position, signal) => readGroups(target, position, signal)}
        columns={columns}
        actions={(group) => (
          <IconButton
            icon={Trash2}
            label={`Delete ${labelOf(group.name)}`}
            onPress={() => openDialog(<DeleteGroupDialog group={group} />)}
          />
        )}
        empty={
          <EmptyState icon={Users} title="No consumer groups">
            Create a group to share the entries among consumers, and to track what they have processed.
          </EmptyState>
        }
      />
    </>
  );
}
