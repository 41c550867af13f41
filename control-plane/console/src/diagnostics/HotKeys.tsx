// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { Flame, Play } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { useDatabase } from "../api/database";
import { api } from "../api/http";
import { fromBase64 } from "../lib/bytes";
import { formatCompact, formatCount, formatTime, plural } from "../lib/format";
import { paths } from "../lib/paths";
import { Bar } from "../ui/Bar";
import { Button } from "../ui/Button";
import { BytesText } from "../ui/BytesText";
import { Segmented } from "../ui/fields";
import { Card, Table } from "../ui/layout";
import { MissingNodes } from "../ui/MissingNodes";
import { useChooseNumber } from "../ui/Numbered";
import { EmptyState, ErrorState, Loading } from "../ui/states";
import { Forbidden } from "./parts";
import { isForbidden, useRoute, type HotKey, type HotKeySample } from "./routes";

const DURATIONS = ["1", "3", "10"].map((value) => ({ value, label: `${value} s` }));

const percent = new Intl.NumberFormat("en-US", { style: "percent", maximumFractionDigits: 1 });

function KeyName({ hot }: { hot: HotKey }): ReactNode {
  const id = useDatabase().database_id;
  const key = fromBase64(hot.key);
  const choose = useChooseNumber();
  const [, navigate] = useLocation();
  if (hot.db === 0) {
    return (
      <Link href={paths.key(id, key)} onClick={() => choose(0)}>
        <BytesText bytes={key} />
      </Link>
    );
  }
  // An address has no number, so a link would open numbered database 0 in a new tab.
  const show = (): void => {
    choose(hot.db);
    navigate(paths.key(id, key));
  };
  return (
    <>
      <BytesText bytes={key} />{" "}
      <Button size="sm" onPress={show}>
        Open in db{hot.db}
      </Button>
    </>
  );
}

function describeNodes({ nodes, commands }: HotKey): string {
  const busiest = nodes.reduce((a, b) => (b.commands > a.commands ? b : a));
  return nodes.length === 1
    ? busiest.node
    : `${busiest.node} (${percent.format(busiest.commands / commands)}) +${nodes.length - 1}`;
}

function Keys({ sample }: { sample: HotKeySample }): ReactNode {
  const hottest = sample.keys[0];
  if (hottest === undefined) {
    return (
      <EmptyState icon={Flame} title="No key was used">
        Sample again while your application is running.
      </EmptyState>
    );
  }
  return (
    <Table label="Hot keys">
      <thead>
        <tr>
          <th>Key</th>
          <th className="number wide-only">Commands</th>
          <th className="number">Per second</th>
          <th className="number wide-only">Share</th>
          <th className="wide-only">Nodes</th>
        </tr>
      </thead>
      <tbody className="diagnostics-rows">
        {sample.keys.map((hot) => (
          <tr key={`${hot.db} ${hot.key}`}>
            <th scope="row" className="diagnostics-fill">
              <div className="truncate">
                <KeyName hot={hot} />
              </div>
              <Bar share={hot.commands / hottest.commands} />
            </th>
            <td className="number wide-only">{formatCount(hot.commands)}</td>
            <td className="number">{formatCompact(hot.commands / sample.seconds)}</td>
            <td className="number wide-only">{percent.format(hot.commands / sample.commands)}</td>
            <td
              className="mono muted wide-only"
              title={hot.nodes.map(({ node, commands }) => `${node}: ${formatCount(commands)}`).join("\n")}
            >
              {describeNodes(hot)}
            </td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

export function HotKeys(): ReactNode {
  const path = useRoute("hotkeys");
  const [seconds, setSeconds] = useState("3");
  const sample = useMutation({ mutationFn: () => api<HotKeySample>(path, { query: { seconds } }) });
  const { data, error } = sample;

  function result(): ReactNode {
    if (sample.isPending) {
      return <Loading label={`Counting commands on all nodes for ${seconds} s`} />;
    }
    if (isForbidden(error)) {
      return <Forbidden error={error} />;
    }
    if (error) {
      return <ErrorState title="Cannot take a sample" error={error} onRetry={() => sample.mutate()} />;
    }
    return data ? (
      <Keys sample={data} />
    ) : (
      <EmptyState icon={Flame} title="Find the busiest keys">
        Take a sample while your application is running. For a few seconds, each node counts the commands that name each
        key.
      </EmptyState>
    );
  }

  return (
    <>
      <MissingNodes nodes={data?.missing_nodes}>Their commands are not shown.</MissingNodes>
      <Card
        title="Hot keys"
        description={
          data
            ? `${plural(data.commands, "command")} in ${data.seconds} s on ${plural(data.nodes.length, "node")}, at ${formatTime(sample.submittedAt)}.`
            : "The keys that the most commands use, on all nodes."
        }
        isFlush
        actions={
          <>
            <Segmented
              label="Duration"
              options={DURATIONS}
              value={seconds}
              onChange={setSeconds}
              isDisabled={sample.isPending}
            />
            <Button variant="primary" icon={Play} isPending={sample.isPending} onPress={() => sample.mutate()}>
              Sample
            </Button>
          </>
        }
      >
        {result()}
      </Card>
    </>
  );
}
