// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useLocation } from "wouter";
import { UserText } from "../queue/parts";
import { ConfirmDialog, FormDialog } from "../ui/dialogs";
import { Segmented, Select } from "../ui/fields";
import { QueryView } from "../ui/states";
import { useAddresses } from "./addresses";
import { parsePlace, PartitionSelect, PlaceField, type Place } from "./fields";
import { useChange, useTopicsQuery, type TopicsClient } from "./TopicsClient";
import type { Group, Topic } from "./types";

const TARGETS = [
  { value: "earliest", label: "Start" },
  { value: "latest", label: "End" },
  { value: "offset", label: "An offset" },
  { value: "time", label: "A time" },
] as const;

interface GroupDialogProps {
  group: Group;
  onClose: () => void;
}

export function ResetDialog({ group, onClose }: GroupDialogProps): ReactNode {
  const topics = useTopicsQuery(["list"], (client, signal) => client.ofDatabase<Topic[]>("topics", { signal }), false);
  const [name, setName] = useState(group.offsets[0]?.topic);
  const [partition, setPartition] = useState<number>();
  const [target, setTarget] = useState<"earliest" | "latest" | Place>("earliest");
  const [typed, setTyped] = useState("");
  const apply = useChange();
  const topic = topics.data?.find((each) => each.topic_name === name) ?? topics.data?.[0];
  const isTyped = target === "offset" || target === "time";

  async function reset(client: TopicsClient): Promise<string> {
    const to = isTyped ? parsePlace(target, typed) : { offset: target };
    const body = { group: group.name, topic: topic?.topic_name, partition, ...to };
    await client.ofDatabase("reset-offsets", { method: "POST", body });
    return "Reset the offsets";
  }

  return (
    <FormDialog
      title="Reset the offsets"
      submitLabel="Reset"
      isDestructive
      isSubmitDisabled={topic === undefined}
      onSubmit={() => apply(reset)}
      onClose={onClose}
    >
      <p>The group’s next consumers start there, so they read records again or skip them.</p>
      <QueryView query={topics} what="the topics">
        {(all) => (
          <Select
            label="Topic"
            options={all.map((each) => ({ value: each.topic_name, label: each.topic_name }))}
            value={topic?.topic_name ?? ""}
            onChange={(chosen) => {
              setName(chosen);
              setPartition(undefined);
            }}
          />
        )}
      </QueryView>
      <PartitionSelect
        count={topic?.partitions ?? 0}
        unset="All partitions"
        value={partition}
        onChange={setPartition}
      />
      <Segmented
        label="Reset to"
        options={TARGETS}
        value={target}
        onChange={(chosen) => {
          setTarget(chosen);
          setTyped("");
        }}
      />
      {isTyped && <PlaceField place={target} value={typed} onChange={setTyped} />}
    </FormDialog>
  );
}

export function DeleteGroupDialog({ group: { name }, onClose }: GroupDialogProps): ReactNode {
  const apply = useChange();
  const addresses = useAddresses();
  const [, navigate] = useLocation();

  async function remove(client: TopicsClient): Promise<string> {
    await client.ofDatabase("group", { method: "DELETE", query: { name } });
    navigate(addresses.groups);
    return "Deleted the group";
  }

  return (
    <ConfirmDialog title="Delete this group?" submitLabel="Delete" onSubmit={() => apply(remove)} onClose={onClose}>
      <p className="wrap">
        <UserText text={name} /> loses its offsets. A consumer that joins it later starts where its auto.offset.reset
        says. No record is deleted.
      </p>
    </ConfirmDialog>
  );
}
