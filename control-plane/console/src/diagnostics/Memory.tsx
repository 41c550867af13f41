// SPDX-License-Identifier: Apache-2.0
import { ChartPie, Play, RefreshCw, Square } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useRedis } from "../api/redis";
import { Numbered, NumberSelect } from "../ui/Numbered";
import { fromLatin1 } from "../lib/bytes";
import { formatBytes, formatCount, plural } from "../lib/format";
import { useSteps } from "../lib/useSteps";
import { Bar } from "../ui/Bar";
import { Button } from "../ui/Button";
import { BytesText } from "../ui/BytesText";
import { Select } from "../ui/fields";
import { Card, Table } from "../ui/layout";
import { EmptyState, messageOf, Notice } from "../ui/states";
import { PrefixScan, type PrefixUsage } from "./prefixes";

/** About 20,000 keys, each of which costs a command. */
const STEPS = 40;
const ROWS_MAX = 100;
const DEPTHS = ["first", "second", "third"].map((colon, i) => ({
  value: String(i + 1),
  label: `To the ${colon} colon`,
}));

function Prefixes({ scan }: { scan: PrefixScan }): ReactNode {
  const sorted = [...scan.byPrefix].sort(([, a], [, b]) => b.bytes - a.bytes);
  const others = sorted
    .slice(ROWS_MAX)
    .reduce((sum, [, usage]) => ({ keys: sum.keys + usage.keys, bytes: sum.bytes + usage.bytes }), scan.others);
  const most = Math.max(sorted[0]?.[1].bytes ?? 0, others.bytes);
  const row = (key: string, label: ReactNode, { keys, bytes }: PrefixUsage): ReactNode => (
    <tr key={key}>
      <th scope="row" className="wrap">
        {label}
      </th>
      <td className="wide-only diagnostics-share">
        <Bar share={bytes / most} />
      </td>
      <td className="number">{formatCount(keys)}</td>
      <td className="number">{formatBytes(bytes)}</td>
    </tr>
  );
  return (
    <Table label="Memory by prefix">
      <thead>
        <tr>
          <th>Prefix</th>
          <th className="wide-only">Share</th>
          <th className="number">Keys</th>
          <th className="number">Memory</th>
        </tr>
      </thead>
      <tbody>
        {sorted
          .slice(0, ROWS_MAX)
          .map(([prefix, usage]) =>
            row(prefix, prefix ? <BytesText bytes={fromLatin1(prefix)} /> : <i>No prefix</i>, usage),
          )}
        {others.keys > 0 && row("others", <i>Other prefixes</i>, others)}
      </tbody>
    </Table>
  );
}

function Measurement(props: { depth: string; onDepth: (depth: string) => void; onReset: () => void }): ReactNode {
  const redis = useRedis();
  const [scan] = useState(() => new PrefixScan(redis, Number(props.depth)));
  const { isRunning, error, run, stop } = useSteps(scan, STEPS);
  const extent = scan.isComplete ? "all" : "so far only";
  return (
    <Card
      title="Memory by prefix"
      description={`Each key costs one command.${scan.keys > 0 ? ` Measured ${extent} ${plural(scan.keys, "key")}.` : ""}`}
      actions={
        <>
          <NumberSelect />
          <Select
            label="Length of a prefix"
            isLabelHidden
            options={DEPTHS}
            value={props.depth}
            onChange={props.onDepth}
          />
          {scan.isComplete ? (
            <Button icon={RefreshCw} onPress={props.onReset}>
              Start over
            </Button>
          ) : (
            <Button variant="primary" icon={isRunning ? Square : Play} onPress={isRunning ? stop : run}>
              {isRunning ? "Stop" : scan.keys > 0 ? "Measure more" : "Measure"}
            </Button>
          )}
        </>
      }
      isFlush
    >
      {error !== undefined && <Notice tone="danger">{messageOf(error)}</Notice>}
      {scan.keys > 0 ? (
        <Prefixes scan={scan} />
      ) : (
        <EmptyState icon={ChartPie} title={scan.isComplete ? "No keys" : "Nothing measured yet"}>
          Names are split at colons, as in user:42:cart.
        </EmptyState>
      )}
    </Card>
  );
}

export function Memory(): ReactNode {
  const [depth, setDepth] = useState("1");
  const [resets, setResets] = useState(0);
  return (
    <Numbered>
      <Measurement key={`${depth} ${resets}`} depth={depth} onDepth={setDepth} onReset={() => setResets(resets + 1)} />
    </Numbered>
  );
}
