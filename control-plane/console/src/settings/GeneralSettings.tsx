// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { useDatabase } from "../api/database";
import { nameError } from "../databases/options";
import { formatCount } from "../lib/format";
import { CopyField } from "../ui/copy";
import { Select, TextField } from "../ui/fields";
import { Notice } from "../ui/states";
import { LimitsCard, PlanCard } from "./PlanCards";
import { SettingsCard } from "./SettingsCard";
import { useSettingsForm } from "./useSettingsForm";

const POLICIES = Object.entries({
  noeviction: "Refuse writes",
  "allkeys-lru": "Evict the least recently used keys",
  "allkeys-lfu": "Evict the least frequently used keys",
  "allkeys-random": "Evict random keys",
  "volatile-lru": "Evict the least recently used keys with a TTL",
  "volatile-lfu": "Evict the least frequently used keys with a TTL",
  "volatile-random": "Evict random keys with a TTL",
  "volatile-ttl": "Evict the keys that expire soonest",
}).map(([value, text]) => ({ value, label: `${text} (${value})` }));

const BOUNDED = "bounded=";
const LEVELS = [
  { value: "eventual", label: "Eventual", hint: "The local node answers at once, possibly with an older value." },
  { value: "session", label: "Session", hint: "A client reads its own writes, and never goes back in time." },
  { value: "region", label: "Region", hint: "A client reads the writes of all clients in its region." },
  { value: `${BOUNDED}500`, label: "Bounded", hint: "Like session, and never older than the bound." },
  { value: "linearizable", label: "Linearizable", hint: "Always the latest value, confirmed by the home region." },
];

function NameCard(): ReactNode {
  const database = useDatabase();
  const form = useSettingsForm(
    ({ database_name }) => ({ name: database_name }),
    (_, { name }) => ({ database_name: name.trim() }),
  );
  const { name } = form.values;
  return (
    <SettingsCard
      title="Name"
      description="Renaming changes no endpoint or token."
      form={form}
      facts={[
        ["Name", database.database_name],
        ["Name in metrics and logins", database.name],
        ["Id", database.database_id],
      ]}
    >
      <TextField label="Name" value={name} onChange={(name) => form.set({ name })} error={nameError(name)} isRequired />
      <div className="grid settings-pair">
        <CopyField label="Name in metrics and logins" value={database.name} />
        <CopyField label="Id" value={database.database_id} />
      </div>
    </SettingsCard>
  );
}

function EvictionCard(): ReactNode {
  const policy = useDatabase().eviction_policy;
  const form = useSettingsForm(
    ({ eviction_policy }) => ({ eviction_policy }),
    (changed) => changed,
  );
  return (
    <SettingsCard
      title="Eviction"
      description="A cache drops keys to make room. A store of record should refuse writes instead."
      form={form}
      facts={[["When memory is full", POLICIES.find(({ value }) => value === policy)?.label ?? policy]]}
    >
      <Select
        label="When memory is full"
        options={POLICIES}
        value={form.values.eviction_policy}
        onChange={(eviction_policy) => form.set({ eviction_policy })}
      />
    </SettingsCard>
  );
}

function LevelField(props: { label: string; value: string; onChange: (value: string) => void }): ReactNode {
  const { label, value, onChange } = props;
  const bound = value.startsWith(BOUNDED) ? value.slice(BOUNDED.length) : undefined;
  const level = LEVELS.find((each) => (bound === undefined ? each.value === value : each.value.startsWith(BOUNDED)));
  return (
    <div className="stack">
      <Select label={label} options={LEVELS} value={level?.value ?? value} hint={level?.hint} onChange={onChange} />
      {bound !== undefined && (
        <TextField
          label={`Bound for ${label} (ms)`}
          inputMode="numeric"
          value={bound}
          onChange={(millis) => onChange(BOUNDED + millis.trim())}
          error={/^\d+$/.test(bound) ? undefined : "Enter a whole number of milliseconds."}
        />
      )}
    </div>
  );
}

function ConsistencyCard(): ReactNode {
  const { consistency } = useDatabase();
  const form = useSettingsForm(
    ({ consistency: { resp, rest } }) => ({ resp, rest }),
    (changed) => ({ consistency: changed }),
  );
  return (
    <SettingsCard
      title="Default consistency"
      description="How fresh a read is, unless its client chooses a level."
      form={form}
      facts={[
        ["Redis clients", consistency.resp],
        ["REST requests", consistency.rest],
      ]}
    >
      <div className="grid settings-pair">
        <LevelField label="Redis clients" value={form.values.resp} onChange={(resp) => form.set({ resp })} />
        <LevelField label="REST requests" value={form.values.rest} onChange={(rest) => form.set({ rest })} />
      </div>
    </SettingsCard>
  );
}

function ConsistencySuggestion(): ReactNode {
  const { suggested_consistency, configured } = useDatabase();
  return (
    suggested_consistency && (
      <Notice>
        At the levels eventual and session, a read may miss a write of another connection. To make each region behave as
        one Redis,{" "}
        {configured ? (
          <>
            set <code>{"consistency: {resp: region, rest: region}"}</code> in the nodes’ configuration files.
          </>
        ) : (
          "choose Region for both defaults."
        )}
      </Notice>
    )
  );
}

function BudgetCard(): ReactNode {
  const database = useDatabase();
  const form = useSettingsForm(
    ({ budget }) => ({ budget: budget === 0 ? "" : String(budget) }),
    (_, { budget }) => ({ budget: Number(budget) }),
  );
  return (
    <SettingsCard
      title="Budget"
      description="Once a month’s cost reaches the budget, commands are throttled. Storage is still billed."
      form={form}
      facts={[["Monthly budget", database.budget === 0 ? "None" : formatCount(database.budget)]]}
    >
      {!database.has_prices && <Notice>This cluster has no prices, so a budget has no effect.</Notice>}
      <TextField
        label="Monthly budget"
        inputMode="numeric"
        placeholder="None"
        hint="In whole units of the cluster’s currency. Leave it empty for none."
        value={form.values.budget}
        onChange={(budget) => form.set({ budget: budget.trim() })}
        error={/^\d{0,15}$/.test(form.values.budget) ? undefined : "Enter a whole number."}
      />
    </SettingsCard>
  );
}

export function GeneralSettings(): ReactNode {
  return (
    <>
      <NameCard />
      <PlanCard />
      <LimitsCard />
      <EvictionCard />
      <ConsistencyCard />
      <ConsistencySuggestion />
      <BudgetCard />
    </>
  );
}
