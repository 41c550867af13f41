// SPDX-License-Identifier: Apache-2.0
import { Globe, MapPin, Shield, ShieldCheck, type LucideIcon } from "lucide-react";
import { useId, type ComponentProps, type ReactNode } from "react";
import type { Survive } from "../api/survival";
import "./choices.css";
import { VOTING_READ_REGIONS, withHome, withVotingRegions, writeLatency, type Placement, type Region } from "./options";

interface TileProps extends ComponentProps<"input"> {
  icon: LucideIcon;
  label: string;
  detail: string;
}

function Tile({ icon: Icon, label, detail, ...input }: TileProps): ReactNode {
  return (
    <label className="databases-tile">
      <Icon aria-hidden />
      <span className="grow">
        <strong className="wrap">{label}</strong>
        <span className="muted small">{detail}</span>
      </span>
      <input {...input} />
    </label>
  );
}

interface RegionPickerProps {
  regions: readonly Region[];
  value: Placement;
  survive: Survive;
  /** Why surviving a region cannot be chosen. */
  refusal?: string;
  onChange: (value: Placement, survive: Survive) => void;
}

function SurvivalChoice({ regions, value, survive, refusal, onChange }: RegionPickerProps): ReactNode {
  const group = useId();
  return (
    <fieldset className="databases-choices databases-survival">
      <legend>Survives</legend>
      <div>
        <Tile
          type="radio"
          name={group}
          icon={Shield}
          label="A node"
          detail="Writes wait only for the home region"
          checked={survive === "node"}
          onChange={() => onChange(value, "node")}
        />
        <Tile
          type="radio"
          name={group}
          icon={ShieldCheck}
          label="A region"
          detail={refusal ?? writeLatency(value, regions)}
          checked={survive === "region"}
          disabled={refusal !== undefined}
          onChange={() => onChange(withVotingRegions(value, regions), "region")}
        />
      </div>
      <p className="field-hint">
        {survive === "region"
          ? "If any one region is lost, writes resume within seconds, and no acknowledged write is lost."
          : `If ${value.home} is lost, writes stop until an operator acts, and the last ones may be lost.`}
      </p>
    </fieldset>
  );
}

function readRegionsHint({ home, readRegions }: Placement, survive: Survive): string {
  if (survive === "region") {
    return "Each keeps a full copy. Surviving a region needs at least two.";
  }
  return readRegions.length === 0
    ? `Without a read region, the only replicas are in ${home}.`
    : `Each keeps a full copy, to which an operator can fail over if ${home} is lost.`;
}

export function RegionPicker(props: RegionPickerProps): ReactNode {
  const { regions, value, survive, onChange } = props;
  const group = useId();
  const { home, readRegions } = value;
  // A region that the cluster no longer offers stays visible while the database has it.
  const names = [...new Set([...regions.map(({ name }) => name), home, ...readRegions])];
  const others = names.filter((name) => name !== home);
  const local = regions.find((region) => region.local)?.name;
  const needsAll = survive === "region" && readRegions.length <= VOTING_READ_REGIONS;
  const toggle = (name: string, isOn: boolean): void =>
    onChange(
      {
        home,
        readRegions: others.filter((each) => (each === name ? isOn : readRegions.includes(each))).sort(),
      },
      survive,
    );
  return (
    <>
      <fieldset className="databases-choices">
        <legend>Home region</legend>
        <div>
          {names.map((name) => (
            <Tile
              key={name}
              type="radio"
              name={group}
              icon={MapPin}
              label={name}
              detail={name === local ? "This console’s region" : "Remote region"}
              checked={name === home}
              onChange={() => onChange(withHome(value, name), survive)}
            />
          ))}
        </div>
        <p className="field-hint">Accepts all writes. Choose the region closest to the clients that write.</p>
      </fieldset>
      <SurvivalChoice {...props} />
      {others.length > 0 && (
        <fieldset className="databases-choices">
          <legend>Read regions</legend>
          <div>
            {others.map((name) => (
              <Tile
                key={name}
                type="checkbox"
                icon={Globe}
                label={name}
                detail={readRegions.includes(name) ? "Answers reads locally" : "No replicas"}
                checked={readRegions.includes(name)}
                disabled={needsAll && readRegions.includes(name)}
                onChange={(event) => toggle(name, event.target.checked)}
              />
            ))}
          </div>
          <p className="field-hint">{readRegionsHint(value, survive)}</p>
        </fieldset>
      )}
    </>
  );
}
