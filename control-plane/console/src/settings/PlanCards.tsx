// SPDX-License-Identifier: Apache-2.0
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { describeLimit, LIMITS, limitText, parseLimit, type Limit } from "../databases/limits";
import { planLabel, planName, plansQuery, usePlansOf } from "../databases/options";
import { PlanLimits } from "../databases/PlanLimits";
import { Button } from "../ui/Button";
import { FormDialog } from "../ui/dialogs";
import { Select, TextField } from "../ui/fields";
import { Notice, QueryView } from "../ui/states";
import { SettingsCard } from "./SettingsCard";
import { updateDatabase, useSettingsForm } from "./useSettingsForm";

export function PlanCard(): ReactNode {
  const { plan: current, home_region: home } = useDatabase();
  const plans = usePlansOf(home);
  const form = useSettingsForm(
    ({ plan }) => ({ plan }),
    (changed) => changed,
  );
  const chosen = plans.data?.find(({ name }) => name === form.values.plan);
  return (
    <SettingsCard
      title="Plan"
      description="A named set of limits."
      form={form}
      facts={[["Plan", planName(current) || "None"]]}
    >
      <QueryView query={plans} what="the plans">
        {(all) => (
          <Select
            label="Plan"
            isLabelHidden
            options={[
              ...(all.some(({ name }) => name === current)
                ? []
                : [{ value: current, label: planName(current) || "No plan" }]),
              ...all.map((plan) => ({ value: plan.name, label: planLabel(plan) })),
            ]}
            value={form.values.plan}
            onChange={(plan) => form.set({ plan })}
          />
        )}
      </QueryView>
      {form.isDirty && chosen && (
        <>
          <PlanLimits limits={chosen.limits} />
          <Notice tone="warning">
            These replace all limits below. If the data exceeds the memory, keys are evicted or writes are refused.
          </Notice>
        </>
      )}
    </SettingsCard>
  );
}

function limitError(limit: Limit, text: string, isSet: boolean): string | undefined {
  if (text === "") {
    return isSet ? "Enter a number. To remove a limit, reset all to the plan." : undefined;
  }
  const expected = `Enter a ${limit.unit ? "" : "whole "}number${limit.zero ? "" : " above 0"}.${limit.unit ? ` The unit is ${limit.unit.name}.` : ""}`;
  return parseLimit(limit, text) === undefined ? expected : undefined;
}

function limitHint(limit: Limit, ofPlan: number | undefined): string {
  const plan = ofPlan === undefined ? [] : [`Plan: ${describeLimit(limit, ofPlan)}`];
  return [...plan, ...(limit.zero ? [`0: ${limit.zero.toLowerCase()}`] : [])].join(" · ");
}

export function LimitsCard(): ReactNode {
  const client = useQueryClient();
  const caller = useCaller();
  const database = useDatabase();
  const plan = useQuery(plansQuery).data?.find(({ name }) => name === database.plan);
  const [isResetting, setResetting] = useState(false);
  const form = useSettingsForm(
    ({ limits }) => Object.fromEntries(LIMITS.map((limit) => [limit.field, limitText(limit, limits[limit.field])])),
    (changed) => ({
      limits: Object.fromEntries(LIMITS.map((limit) => [limit.field, parseLimit(limit, changed[limit.field] ?? "")])),
    }),
  );
  const differsFromPlan = plan && LIMITS.some(({ field }) => plan.limits[field] !== database.limits[field]);
  return (
    <>
      <SettingsCard
        title="Limits"
        description={
          caller.operator ? "Operators may set limits above the plan’s." : "Only an operator can exceed the plan."
        }
        form={form}
        facts={LIMITS.map((limit) => [limit.label, describeLimit(limit, database.limits[limit.field])])}
        actions={
          differsFromPlan && (
            <Button size="sm" onPress={() => setResetting(true)}>
              Reset to the plan
            </Button>
          )
        }
      >
        <div className="grid settings-limits">
          {LIMITS.map((limit) => {
            const text = form.values[limit.field] ?? "";
            if (limit.isSwitch) {
              const values = database.limits[limit.field] === undefined ? [undefined, 1, 0] : [1, 0];
              return (
                <Select
                  key={limit.field}
                  label={limit.label}
                  hint="Only values of 256 bytes to 1 MiB go to disk."
                  options={values.map((value) => ({
                    value: limitText(limit, value),
                    label: value === undefined ? "Automatic" : describeLimit(limit, value),
                  }))}
                  value={text}
                  onChange={(value) => form.set({ [limit.field]: value })}
                />
              );
            }
            return (
              <TextField
                key={limit.field}
                label={limit.unit ? `${limit.label} (${limit.unit.name})` : limit.label}
                inputMode="decimal"
                placeholder={limit.unset}
                hint={limitHint(limit, plan?.limits[limit.field])}
                value={text}
                onChange={(value) => form.set({ [limit.field]: value.trim() })}
                error={limitError(limit, text, database.limits[limit.field] !== undefined)}
              />
            );
          })}
        </div>
      </SettingsCard>
      {isResetting && plan && (
        <FormDialog
          title={`Reset the limits to the plan ${planName(plan.name)}?`}
          submitLabel="Reset"
          onSubmit={() => updateDatabase(database.database_id, { plan: plan.name }, client).then(form.discard)}
          onClose={() => setResetting(false)}
        >
          <p>These replace all of the database’s limits, including any that an operator has raised.</p>
          <PlanLimits limits={plan.limits} />
        </FormDialog>
      )}
    </>
  );
}
