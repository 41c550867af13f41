// SPDX-License-Identifier: Apache-2.0
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useRef, useState, type ReactNode } from "react";
import { useLocation } from "wouter";
import { useCaller } from "../api/caller";
import type { Database } from "../api/database";
import { api, ApiError } from "../api/http";
import { keepIssued, type Secrets } from "../api/secrets";
import type { Survive } from "../api/survival";
import { paths } from "../lib/paths";
import { randomHex } from "../lib/randomHex";
import { FormDialog } from "../ui/dialogs";
import { Checkbox, Select, TextField } from "../ui/fields";
import { messageOf, Notice, QueryView } from "../ui/states";
import { toast } from "../ui/toast";
import { nameError, planLabel, regionsQuery, survivalRefusal, usePlansOf, type Placement } from "./options";
import { PlanLimits } from "./PlanLimits";
import { RegionPicker } from "./RegionPicker";

/** Returns a function that creates a database. Calling it again after an unknown outcome creates no second one. */
function useCreate(): (body: object) => Promise<Database & Secrets> {
  const key = useRef(randomHex());
  return async (body) => {
    try {
      return await api("/redis/database", { method: "POST", body, headers: { "Idempotency-Key": key.current } });
    } catch (error) {
      if (error instanceof ApiError && error.isOutcomeUnknown) {
        throw new Error(
          `${messageOf(error)} The database may have been created. It is safe to try again with the same name: ` +
            "if it exists, it opens with the settings of the first attempt.",
          { cause: error },
        );
      }
      if (error instanceof ApiError && error.status === 409) {
        // The key may belong to a database that has been deleted since, and would be refused for a day.
        key.current = randomHex();
      }
      throw error;
    }
  };
}

export function CreateDialog({ onClose }: { onClose: () => void }): ReactNode {
  const caller = useCaller();
  const client = useQueryClient();
  const [, navigate] = useLocation();
  const regions = useQuery(regionsQuery);
  const create = useCreate();
  const [name, setName] = useState("");
  const [owner, setOwner] = useState("");
  const [chosenPlacement, setPlacement] = useState<Placement>();
  const [survive, setSurvive] = useState<Survive>("node");
  const [planName, setPlanName] = useState<string>();
  const [eviction, setEviction] = useState(false);
  const [dedicated, setDedicated] = useState(false);

  const nearest = regions.data?.find(({ local }) => local) ?? regions.data?.[0];
  const placement = chosenPlacement ?? (nearest && { home: nearest.name, readRegions: [] });
  const plans = usePlansOf(placement?.home);
  const plan = plans.data?.find((each) => (planName ? each.name === planName : each.is_default)) ?? plans.data?.[0];
  const refusal = survivalRefusal(regions.data ?? [], plan, caller.operator);
  const isRefused = survive === "region" && refusal !== undefined;

  async function submit(): Promise<void> {
    const database = await create({
      database_name: name.trim(),
      primary_region: placement?.home,
      read_regions: placement?.readRegions,
      survive,
      plan: plan?.name,
      eviction,
      dedicated,
      owner: owner.trim() || undefined,
    });
    keepIssued(database.database_id, database);
    void client.invalidateQueries({ queryKey: ["databases"], refetchType: "none" });
    toast(`Created ${database.database_name}`);
    navigate(paths.database(database.database_id, "connect"));
  }

  return (
    <FormDialog
      title="Create a database"
      submitLabel="Create"
      isWide
      isSubmitDisabled={placement === undefined || plans.data === undefined || isRefused}
      onSubmit={submit}
      onClose={onClose}
    >
      <div className="grid databases-pair">
        <TextField label="Name" value={name} onChange={setName} error={nameError(name)} isRequired autoFocus />
        {caller.operator && (
          <TextField
            label="Owner"
            value={owner}
            onChange={setOwner}
            placeholder="The operators"
            hint="An account’s name, or team:ID. If it is empty, only operators see the database."
          />
        )}
      </div>
      <QueryView query={regions} what="the regions">
        {(all) =>
          placement && (
            <RegionPicker
              regions={all}
              value={placement}
              survive={survive}
              refusal={refusal}
              onChange={(placement, survive) => {
                setPlacement(placement);
                setSurvive(survive);
              }}
            />
          )
        }
      </QueryView>
      <QueryView query={plans} what="the plans">
        {(all) =>
          plan && (
            <div className="field">
              <Select
                label="Plan"
                options={all.map((each) => ({ value: each.name, label: planLabel(each) }))}
                value={plan.name}
                onChange={setPlanName}
              />
              {isRefused && (
                <Notice tone="warning">Choose a plan that includes surviving a region, or survive a node.</Notice>
              )}
              <PlanLimits limits={plan.limits} />
            </div>
          )
        }
      </QueryView>
      <div className="grid databases-pair">
        <Checkbox
          label="Eviction"
          hint="When memory is full, drop the least recently used keys instead of refusing writes."
          isSelected={eviction}
          onChange={setEviction}
        />
        <Checkbox
          label="Dedicated"
          hint="A Raft group of its own, so that its writes never wait for another database."
          isSelected={dedicated}
          onChange={setDedicated}
        />
      </div>
    </FormDialog>
  );
}
