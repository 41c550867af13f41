// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useCaller } from "../api/caller";
import { databaseQuery, useDatabase } from "../api/database";
import { survivalPrice, usageQuery } from "../api/usage";
import { placementOf, plansQuery, regionsQuery, survivalRefusal, type Region } from "../databases/options";
import { RegionPicker } from "../databases/RegionPicker";
import { Checkbox } from "../ui/fields";
import { Notice, QueryView } from "../ui/states";
import { Progress } from "./Progress";
import { SettingsCard } from "./SettingsCard";
import { useSettingsForm } from "./useSettingsForm";

const PENDING_REFRESH_MILLIS = 1000;

const PENDING: Record<string, string | undefined> = {
  queued: "The change waits for its turn, or for a retry.",
  "waiting for capacity": "The change needs a new Raft group, and the cluster has no room for one. Ask an operator.",
  moving: "The keys are being moved.",
  "changing regions": "The replicas are being changed.",
};

const split = (names: string): string[] => (names === "" ? [] : names.split("\n"));

function SurvivalPrice(): ReactNode {
  const { database_id: id, has_prices } = useDatabase();
  return survivalPrice(useQuery({ ...usageQuery(id), enabled: has_prices }).data?.prices);
}

function PlacementCard({ regions }: { regions: readonly Region[] }): ReactNode {
  const database = useDatabase();
  const caller = useCaller();
  const plan = useQuery(plansQuery).data?.find(({ name }) => name === database.plan);
  const form = useSettingsForm(
    ({ home_region: home, read_regions, survive, dedicated }) => ({
      home,
      reads: placementOf(home, read_regions, regions).readRegions.join("\n"),
      survive,
      dedicated,
    }),
    (changed, all) => ({
      primary_region: changed.home,
      // With a new home alone, the server would choose the read regions.
      read_regions: (changed.home ?? changed.reads) === undefined ? undefined : split(all.reads),
      survive: changed.survive,
      dedicated: changed.dedicated,
    }),
  );
  const { home, reads, survive, dedicated } = form.values;
  return (
    <SettingsCard
      title="Regions"
      description="Every node of every region serves the database. These regions hold its data."
      form={form}
      facts={[
        ["Home region", database.home_region],
        ["Read regions", database.read_regions.join(", ") || "None"],
        ["Survives", `A ${database.survive}`],
        ["Raft group", database.dedicated ? "Dedicated" : "Shared"],
      ]}
    >
      <RegionPicker
        regions={regions}
        value={{ home, readRegions: split(reads) }}
        survive={survive}
        refusal={database.survive === "region" ? undefined : survivalRefusal(regions, plan, caller.operator)}
        onChange={(placement, survive) =>
          form.set({ survive, home: placement.home, reads: placement.readRegions.join("\n") })
        }
      />
      <Checkbox
        label="Dedicated"
        hint="A Raft group of its own, so that its writes never wait for another database."
        isSelected={dedicated}
        onChange={(dedicated) => form.set({ dedicated })}
      />
      {form.isDirty && (
        <Notice>
          The database moves in the background and loses no write. Clients may notice a pause of about a second.
          {home !== database.home_region && " Its endpoints may change; the old ones keep working."}{" "}
          {survive !== database.survive && <SurvivalPrice />}
        </Notice>
      )}
    </SettingsCard>
  );
}

export function RegionSettings(): ReactNode {
  const { database_id: id, modifying_state: state } = useDatabase();
  const isPending = state !== "" && state !== "restoring";
  useQuery({ ...databaseQuery(id), enabled: isPending, refetchInterval: PENDING_REFRESH_MILLIS });
  const regions = useQuery(regionsQuery);
  return (
    <>
      {isPending && (
        <Progress title={`A change of regions is pending: ${state}`}>
          {PENDING[state]} The database stays available. Shown below is where it will be.
        </Progress>
      )}
      <QueryView query={regions} what="the regions">
        {(all) => <PlacementCard regions={all} />}
      </QueryView>
    </>
  );
}
