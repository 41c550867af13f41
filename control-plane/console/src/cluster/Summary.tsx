// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Link } from "wouter";
import { plural } from "../lib/format";
import { Stat, Stats } from "../ui/layout";
import { Notice } from "../ui/states";
import { formatStaleness } from "./regions";
import { groupRoute, routes } from "./routes";
import { nodesOf, stalest, voterCount, type ClusterStatus, type Group } from "./status";

const NAMES_MAX = 3;

function some(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

/** The figures of the whole cluster. */
export function Summary({ status }: { status: ClusterStatus }): ReactNode {
  const nodes = nodesOf(status);
  const silent = nodes.filter((node) => !node.responds).map((node) => node.name);
  const led = status.groups.filter((group) => group.leader !== undefined);
  const degraded = status.groups.filter((group) => group.state === "degraded");
  const healthy = status.groups.filter((group) => group.state === "healthy");
  const states = [
    `${plural(healthy.length, "group")} healthy`,
    degraded.length > 0 && `${degraded.length} degraded`,
    led.length < status.groups.length && `${status.groups.length - led.length} without a leader`,
  ];
  const worst = stalest(status.groups.flatMap((group) => group.replicas.map((each) => ({ ...each, group: group.id }))));
  const versions = [...new Set(nodes.flatMap((node) => node.version ?? []))].sort();
  return (
    <Stats>
      <Stat
        label="Nodes responding"
        value={`${nodes.length - silent.length} of ${nodes.length}`}
        detail={silent.length === 0 ? `In ${plural(status.regions.length, "region")}` : `Unreachable: ${some(silent)}`}
      />
      <Stat
        label="Leaders elected"
        value={`${led.length} of ${status.groups.length}`}
        detail={states.filter(Boolean).join(", ")}
      />
      <Stat
        label="Worst staleness"
        value={worst ? formatStaleness(worst.staleness_millis) : "Unknown"}
        detail={worst && `${worst.group} on ${worst.node}`}
      />
      <Stat
        label="Version"
        value={versions.length > 1 ? "Mixed" : (versions[0] ?? "Unknown")}
        detail={versions.length > 1 ? some(versions) : "On all nodes that respond"}
      />
    </Stats>
  );
}

/** Whether the groups without a leader can elect one. */
function outlookOf(groups: readonly Group[]): string {
  for (const group of groups.filter(({ state }) => state === "no-leader")) {
    const absent = group.replicas.filter(({ role, state }) => role !== "learner" && state === "silent");
    if (2 * absent.length >= voterCount(group)) {
      const names = some(absent.map(({ node }) => node));
      return `${group.id} cannot elect one while ${absent.length} of its ${voterCount(group)} voters are unreachable: start or reconnect ${names}.`;
    }
  }
  return "An election takes a few seconds.";
}

/** What needs the operator's attention, whichever group is selected. */
export function Alerts({ status }: { status: ClusterStatus }): ReactNode {
  const others = nodesOf(status).filter((node) => node.name !== status.served_by);
  const troubled = nodesOf(status).filter((node) => node.responds && node.problem !== undefined);
  const leaderless = status.groups.filter((group) => group.state === "no-leader").map((group) => group.id);
  return (
    <>
      {others.length > 1 && others.every((node) => !node.responds) && (
        <Notice tone="warning">
          {status.served_by} serves this page and reaches no other node. It may be the one that is cut off: open the
          console on another node before you act.
        </Notice>
      )}
      {leaderless[0] !== undefined && (
        <Notice tone="danger">
          No leader, and so no writes, in <Link href={groupRoute(leaderless[0])}>{some(leaderless)}</Link>.{" "}
          {outlookOf(status.groups)} If this lasts, <Link href={routes.doctor}>run the doctor</Link>.
        </Notice>
      )}
      {troubled[0] !== undefined && (
        <Notice tone="warning">
          {troubled[0].name}: {troubled[0].problem}.{" "}
          {troubled.length > 1 && `There are problems on ${some(troubled.slice(1).map(({ name }) => name))} too. `}
          <Link href={routes.doctor}>Run the doctor</Link>
        </Notice>
      )}
      {status.change !== undefined && (
        <Notice>
          In progress: {status.change}. <Link href={routes.moves}>Follow it</Link>
        </Notice>
      )}
    </>
  );
}
