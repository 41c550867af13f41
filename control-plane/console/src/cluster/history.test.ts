// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { EVENTS_MAX, observe, type History } from "./history";
import { summarize } from "./regions";
import type { ClusterStatus, Replica } from "./status";

/** One group, with the voters us-1 and us-2 and the learners eu-1 and eu-2. */
function statusOf(leader: string | undefined, silent: string[] = [], version = "1"): ClusterStatus {
  const names = ["us-1", "us-2", "eu-1", "eu-2"];
  const replicas = names.map((node, index): Replica => {
    const role = node === leader ? "leader" : index < 2 ? "follower" : "learner";
    return silent.includes(node)
      ? { node, role, state: "silent" }
      : { node, role, state: "healthy", term: 7, applied_index: 42, staleness_millis: index * 100 };
  });
  const nodes = names.map((name) => {
    const responds = !silent.includes(name);
    return { name, peer: "", responds, leaving: false, version: responds ? version : undefined };
  });
  return {
    cluster: "test",
    served_by: "us-2",
    topology_version: 1,
    edges: [],
    regions: ["us", "eu"].map((name) => ({ name, nodes: nodes.filter((node) => node.name.startsWith(name)) })),
    groups: [
      {
        id: "us/0",
        home: "us",
        state: "healthy",
        metadata: true,
        dedicated: false,
        survive: "node",
        survives: "node",
        leader,
        healthy_voters: 2,
        replicas,
      },
    ],
  };
}

const watch = (...statuses: ClusterStatus[]) =>
  statuses.reduce<History | undefined>(
    (history, status, index) => observe(history, status, index),
    undefined,
  ) as History;

const texts = (history: History) => history.events.map((event) => event.text).reverse();

test("the first status and an unchanged one are no events", () => {
  expect(texts(watch(statusOf("us-1", ["eu-1"]), statusOf("us-1", ["eu-1"])))).toEqual([]);
});

test("a leader is replaced across a time without one", () => {
  expect(texts(watch(statusOf("us-1"), statusOf(undefined, ["us-1"]), statusOf("us-2")))).toEqual([
    "us-1 stopped responding",
    "Group us/0 has no leader",
    "us-1 responds again",
    "us-2 replaced us-1 as leader of us/0",
  ]);
});

test("a leader that returns replaces nobody", () => {
  expect(texts(watch(statusOf("us-1"), statusOf(undefined), statusOf("us-1"))).at(-1)).toBe(
    "us-1 became leader of us/0",
  );
});

test("a silent node keeps its last figures and their time", () => {
  const { sightings } = watch(
    statusOf("us-1"),
    statusOf("us-1"),
    statusOf("us-1", ["eu-1"]),
    statusOf("us-1", ["eu-1"]),
  );
  expect(sightings.get("eu-1")?.epochMillis).toBe(1);
  expect(sightings.get("eu-1")?.replicas.get("us/0")?.applied_index).toBe(42);
  expect(sightings.get("eu-2")?.epochMillis).toBe(3);
});

test("upgrades, removals and changes are events, and what was removed is forgotten", () => {
  expect(texts(watch(statusOf("us-1"), statusOf("us-1", ["eu-1"]), statusOf("us-1", [], "2")))).toContain(
    "eu-1 now runs version 2",
  );
  const all = statusOf("us-1");
  const history = watch({ ...all, change: "remove eu" }, { ...all, regions: all.regions.slice(0, 1), groups: [] });
  expect(texts(history)).toEqual([
    "eu-1 left the cluster",
    "eu-2 left the cluster",
    "Group us/0 was removed",
    "Ended: remove eu",
  ]);
  expect([...history.sightings.keys(), ...history.leaders.keys()]).toEqual(["us-1", "us-2"]);
});

test("only the latest events are kept, each with its own id", () => {
  const { events } = watch(...Array.from({ length: 2 * EVENTS_MAX }, (_, index) => statusOf(`us-${1 + (index % 2)}`)));
  expect(new Set(events.map((event) => event.id)).size).toBe(EVENTS_MAX);
  expect(events[0].epochMillis).toBe(2 * EVENTS_MAX - 1);
});

test("a region is as stale as its stalest replica that responds", () => {
  const europe = (status: ClusterStatus) => summarize(status.regions[1], status.groups[0]);
  expect(europe(statusOf("us-1"))).toMatchObject({ staleness: "≤ 300 ms", isFlowing: true, detail: "2 learners" });
  expect(europe(statusOf("us-1", ["eu-2"]))).toMatchObject({ staleness: "≤ 200 ms", detail: "1 of 2 unreachable" });
  expect(europe(statusOf("us-1", ["eu-1", "eu-2"]))).toMatchObject({ staleness: "no answer", isFlowing: false });
  expect(europe(statusOf(undefined))).toMatchObject({ isFlowing: false, tone: "warning" });
});
