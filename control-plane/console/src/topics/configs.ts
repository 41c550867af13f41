// SPDX-License-Identifier: Apache-2.0
// Converts between a topic's configs and the form that edits them. Numbers have 64 bits, so they are BigInts.

type Configs = Record<string, string>;

/** Largest first. */
type Units = readonly (readonly [name: string, size: bigint])[];

const LONG_MAX = 2n ** 63n - 1n;
const UNLIMITED = "unlimited";
const DURATION: Units = [
  ["d", 86_400_000n],
  ["h", 3_600_000n],
  ["min", 60_000n],
  ["s", 1000n],
  ["ms", 1n],
];
const SIZE: Units = [
  ["TiB", 1n << 40n],
  ["GiB", 1n << 30n],
  ["MiB", 1n << 20n],
  ["KiB", 1n << 10n],
  ["B", 1n],
];

const QUANTITIES = {
  retentionTime: { config: "retention.ms", units: DURATION },
  retentionSize: { config: "retention.bytes", units: SIZE },
  batchSize: { config: "max.message.bytes", units: SIZE },
} as const;
const POLICY = "cleanup.policy";
const WITH_FIELD: string[] = [POLICY, ...Object.values(QUANTITIES).map(({ config }) => config)];

export type Quantity = keyof typeof QUANTITIES;

/** An empty field stands for the default. `others` has a `name=value` on each line. */
export type ConfigForm = Record<Quantity | "policy" | "others", string>;

/** In the largest unit that keeps it exact. */
function formatQuantity(stored: string, units: Units): string {
  const value = BigInt(stored);
  const [name, size] = units.find(([, each]) => value % each === 0n && (value > 0n || each === 1n)) ?? ["", 1n];
  return value < 0n ? UNLIMITED : `${value / size} ${name}`;
}

function parseQuantity(text: string, units: Units): string | undefined {
  if (text.toLowerCase() === UNLIMITED) {
    return "-1";
  }
  const [, digits, unit] = /^(\d{1,19}) *([a-z]+)$/i.exec(text) ?? [];
  const size = units.find(([name]) => name.toLowerCase() === unit?.toLowerCase())?.[1];
  const value = digits === undefined || size === undefined ? undefined : BigInt(digits) * size;
  return value === undefined || value > LONG_MAX ? undefined : String(value);
}

export function formOf(configs: Configs): ConfigForm {
  const quantity = (field: Quantity): string => {
    const stored = configs[QUANTITIES[field].config];
    return stored === undefined ? "" : formatQuantity(stored, QUANTITIES[field].units);
  };
  return {
    retentionTime: quantity("retentionTime"),
    retentionSize: quantity("retentionSize"),
    batchSize: quantity("batchSize"),
    policy: configs[POLICY] ?? "",
    others: Object.entries(configs)
      .filter(([name]) => !WITH_FIELD.includes(name))
      .map(([name, value]) => `${name}=${value}`)
      .join("\n"),
  };
}

/** The configs of the fields that are valid, and an error for each of the others. */
export function parseForm(form: ConfigForm): { configs: Configs; errors: Partial<ConfigForm> } {
  const configs = new Map<string, string>(form.policy ? [[POLICY, form.policy]] : []);
  const errors: Partial<ConfigForm> = {};
  for (const field of Object.keys(QUANTITIES) as Quantity[]) {
    const { config, units } = QUANTITIES[field];
    const text = form[field].trim();
    const value = parseQuantity(text, units);
    if (value !== undefined) {
      configs.set(config, value);
    } else if (text !== "") {
      errors[field] = `Enter a whole number and a unit: ${units.map(([name]) => name).join(", ")}.`;
    }
  }
  for (const line of form.others.split("\n").filter((each) => each.trim() !== "")) {
    const [, name, value] = /^\s*([\w.]+)\s*=(.*)$/.exec(line) ?? [];
    if (name === undefined || value === undefined) {
      errors.others = "Write one name=value on each line.";
    } else if (configs.has(name)) {
      errors.others = `${name} is set twice.`;
    } else {
      configs.set(name, value.trim());
    }
  }
  return { configs: Object.fromEntries(configs), errors };
}

/** Only what the user has changed, so that somebody else's change of another config stays. */
export function changesOf(before: ConfigForm, after: ConfigForm): { configs: Configs; reset_configs: string[] } {
  const [old, wanted] = [parseForm(before).configs, parseForm(after).configs];
  return {
    configs: Object.fromEntries(Object.entries(wanted).filter(([name, value]) => old[name] !== value)),
    reset_configs: Object.keys(old).filter((name) => !Object.hasOwn(wanted, name)),
  };
}
