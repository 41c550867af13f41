// SPDX-License-Identifier: Apache-2.0
import { Globe, MapPin, type LucideIcon } from "lucide-react";
import { useId, type ComponentProps, type ReactNode } from "react";
import "./choices.css";
import { withHome, type Placement, type Region } from "./options";

interface TileProps extends ComponentProps<"input"> {
  icon: LucideIcon;
  region: string;
  detail: string;
}

function Tile({ icon: Icon, region, detail, ...input }: TileProps): ReactNode {
  return (
    <label className="databases-tile">
      <Icon aria-hidden />
      <span className="grow">
        <strong className="wrap">{region}</strong>
        <span className="muted small">{detail}</span>
      </span>
      <input {...input} />
    </label>
  );
}

interface RegionPickerProps {
  regions: readonly Region[];
  value: Placement;
  onChange: (value: Placement) => void;
}

export function RegionPicker({ regions, value, onChange }: RegionPickerProps): ReactNode {
  const group = useId();
  const { home, readRegions } = value;
  // A region that the cluster no longer offers stays visible while the database has it.
  const names = [...new Set([...regions.map(({ name }) => name), home, ...readRegions])];
  const others = names.filter((name) => name !== home);
  const local = regions.find((region) => region.local)?.name;
  const toggle = (name: string, isOn: boolean): void =>
    onChange({
      home,
      readRegions: others.filter((each) => (each === name ? isOn : readRegions.includes(each))).sort(),
    });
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
              region={name}
              detail={name === local ? "This console’s region" : "Remote region"}
              checked={name === home}
              onChange={() => onChange(withHome(value, name))}
            />
          ))}
        </div>
        <p className="field-hint">Accepts all writes. Choose the region closest to the clients that write.</p>
      </fieldset>
      {others.length > 0 && (
        <fieldset className="databases-choices">
          <legend>Read regions</legend>
          <div>
            {others.map((name) => (
              <Tile
                key={name}
                type="checkbox"
                icon={Globe}
                region={name}
                detail={readRegions.includes(name) ? "Answers reads locally" : "No replicas"}
                checked={readRegions.includes(name)}
                onChange={(event) => toggle(name, event.target.checked)}
              />
            ))}
          </div>
          <p className="field-hint">
            {readRegions.length === 0
              ? `Without a read region, the database does not survive the loss of ${home}.`
              : `Each keeps a full copy, and can take over if ${home} is lost.`}
          </p>
        </fieldset>
      )}
    </>
  );
}
