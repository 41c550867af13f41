// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useLocation } from "wouter";
import { formatBytes, plural } from "../lib/format";
import { ConfirmDialog, FormDialog } from "../ui/dialogs";
import { Select, TextField, type Option } from "../ui/fields";
import { useAddresses } from "./addresses";
import { changesOf, formOf, parseForm, type ConfigForm, type Quantity } from "./configs";
import { useChange, type TopicsClient } from "./TopicsClient";
import type { Topic } from "./types";

const POLICIES: Option<string>[] = [
  { value: "", label: "Default: delete" },
  { value: "delete", label: "Delete old records" },
  { value: "compact", label: "Compact: keep each key’s last value" },
  { value: "compact,delete", label: "Compact and delete" },
];

interface FieldsProps {
  form: ConfigForm;
  onChange: (form: ConfigForm) => void;
  partitions: string;
  onPartitions: (partitions: string) => void;
  partitionsMin: number;
}

function Fields({ form, onChange, partitions, onPartitions, partitionsMin }: FieldsProps): ReactNode {
  const { errors } = parseForm(form);
  const isValid = /^\d{1,6}$/.test(partitions) && Number(partitions) >= partitionsMin;
  const isListed = POLICIES.some(({ value }) => value === form.policy);
  const quantity = (field: Quantity, label: string, placeholder: string, hint: string): ReactNode => (
    <TextField
      label={label}
      placeholder={placeholder}
      hint={hint}
      value={form[field]}
      error={errors[field]}
      onChange={(text) => onChange({ ...form, [field]: text })}
    />
  );
  return (
    <>
      <div className="grid topics-fields">
        <TextField
          label="Partitions"
          inputMode="numeric"
          hint="Records are ordered within a partition. Adding partitions later moves keys."
          value={partitions}
          error={isValid ? undefined : `Enter ${partitionsMin} or more.`}
          onChange={onPartitions}
        />
        <Select
          label="Cleanup"
          options={isListed ? POLICIES : [...POLICIES, { value: form.policy, label: form.policy }]}
          value={form.policy}
          onChange={(policy) => onChange({ ...form, policy })}
        />
        {quantity("retentionTime", "Retention time", "7 d", "Such as 12 h, or unlimited. Older records are deleted.")}
        {quantity("retentionSize", "Retention size", "unlimited", "Of each partition, such as 500 MiB.")}
        {quantity("batchSize", "Batch size limit", "1 MiB", "A record must fit into one batch.")}
      </div>
      <TextField
        label="Other configs"
        isMono
        rows={2}
        placeholder="segment.ms=3600000"
        hint="Kafka’s topic configs, one on each line."
        value={form.others}
        error={errors.others}
        onChange={(others) => onChange({ ...form, others })}
      />
    </>
  );
}

export function NewTopicDialog({ onClose }: { onClose: () => void }): ReactNode {
  const [name, setName] = useState("");
  const [partitions, setPartitions] = useState("1");
  const [form, setForm] = useState(() => formOf({}));
  const apply = useChange();
  const addresses = useAddresses();
  const [, navigate] = useLocation();

  async function create(client: TopicsClient): Promise<string> {
    await client.create({ name, partitions: Number(partitions), configs: parseForm(form).configs });
    navigate(addresses.topic(name));
    return "Created the topic";
  }

  return (
    <FormDialog title="New topic" submitLabel="Create" isWide onSubmit={() => apply(create)} onClose={onClose}>
      <TextField
        label="Name"
        isMono
        isRequired
        autoFocus
        value={name}
        error={/^[\w.-]{0,249}$/.test(name) ? undefined : "Use up to 249 letters, digits, '.', '_' and '-'."}
        onChange={setName}
      />
      <Fields form={form} onChange={setForm} partitions={partitions} onPartitions={setPartitions} partitionsMin={1} />
    </FormDialog>
  );
}

interface TopicDialogProps {
  topic: Topic;
  onClose: () => void;
}

export function ConfigureDialog({ topic, onClose }: TopicDialogProps): ReactNode {
  const [partitions, setPartitions] = useState(String(topic.partitions));
  const [form, setForm] = useState(() => formOf(topic.configs));
  const apply = useChange();

  async function save(client: TopicsClient): Promise<string> {
    const body = {
      ...changesOf(formOf(topic.configs), form),
      partitions: Number(partitions) === topic.partitions ? undefined : Number(partitions),
    };
    await client.ofTopic("update-topic", topic.topic_name, { method: "POST", body });
    return "Saved the topic";
  }

  return (
    <FormDialog
      title={`Configure ${topic.topic_name}`}
      submitLabel="Save"
      isWide
      onSubmit={() => apply(save)}
      onClose={onClose}
    >
      <Fields
        form={form}
        onChange={setForm}
        partitions={partitions}
        onPartitions={setPartitions}
        partitionsMin={topic.partitions}
      />
    </FormDialog>
  );
}

export function DeleteTopicDialog({ topic, onClose }: TopicDialogProps): ReactNode {
  const apply = useChange();
  const addresses = useAddresses();
  const [, navigate] = useLocation();

  async function remove(client: TopicsClient): Promise<string> {
    await client.ofTopic("topic", topic.topic_name, { method: "DELETE" });
    navigate(addresses.topics);
    return "Deleted the topic";
  }

  return (
    <ConfirmDialog
      title="Delete this topic?"
      submitLabel="Delete"
      phrase={topic.topic_name}
      onSubmit={() => apply(remove)}
      onClose={onClose}
    >
      <p>
        This deletes {plural(topic.records, "record")} ({formatBytes(topic.current_storage)}), and every group’s offsets
        in the topic. It cannot be undone. A running client may create the topic again.
      </p>
    </ConfirmDialog>
  );
}
