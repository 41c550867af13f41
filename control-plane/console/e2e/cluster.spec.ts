// SPDX-License-Identifier: Apache-2.0
import { once } from "node:events";
import { connect } from "node:net";
import type { Page } from "@playwright/test";
import { canKillNodes, killNode, startNode } from "./demo";
import { api, expect, HTML, open, OPERATOR_TOKEN, screenshots, test } from "./fixtures";

/** The demo's metadata group. The node that serves the console is not among its voters. */
const GROUP = "eu-west/0";

const picture = (page: Page) => page.getByRole("img", { name: /^Group / });
const rowOf = (page: Page, node: string) =>
  page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: node }) });

async function groupStatus() {
  const { groups } = await api("GET", "/cluster/status", undefined, OPERATOR_TOKEN);
  return groups.find(({ id }: { id: string }) => id === GROUP);
}

test("the overview shows a group's replicas, and keeps them while the node is out of reach @long", async ({ page }) => {
  await open(page, "/cluster", OPERATOR_TOKEN);
  await page.getByRole("navigation", { name: "Groups" }).getByRole("link", { name: GROUP }).press("Enter");
  await expect(page).toHaveURL(/#\/cluster\/groups\/eu-west\/0$/);
  await expect(picture(page)).toHaveAccessibleName(/Its leader is eu-west-\d\. Staleness in us-east: .*\d m?s/);
  await expect(rowOf(page, (await groupStatus()).leader)).toContainText("Leader");
  await expect(rowOf(page, "us-east-2")).toContainText(/Learner\s*Healthy/);
  await screenshots(page, "cluster-overview");

  await page.context().setOffline(true);
  await expect(page.getByRole("alert")).toContainText("us-east-1, which serves this page, does not respond");
  await expect(page.getByText(/^\d+ s old$/)).toBeVisible();
  await expect(picture(page)).toHaveAccessibleName(/Its leader is eu-west-\d/);
});

test("the capacity view shows each node's utilization, and the rebalancer's plan", async ({ page }) => {
  await open(page, "/cluster/capacity", OPERATOR_TOKEN);
  await expect(page.getByRole("row", { name: /us-east-2/ })).toContainText(/\d%[\d.]+ \w*B of [\d.]+ [MG]iB/);
  await expect(page.getByText(/No step would improve the balance|It waits, because/)).toBeVisible();
  await screenshots(page, "cluster-capacity");
});

test("the overview lists an edge node, and its name stays text @long", async ({ page, database }) => {
  const name = `<b>${database.name}</b>`;
  const socket = connect(database.record.port, database.record.endpoint);
  socket.end(`MERIDIAN EDGE HELLO 1 ${name} <i>0.3</i> connections 12 hits 9000 misses 1000 cache-bytes 2097152\r\n`);
  expect(String(await once(socket, "data"))).toContain("ready");

  await open(page, "/cluster", OPERATOR_TOKEN);
  await expect(rowOf(page, name)).toContainText(/127\.0\.0\.1.*us-east-\d.*90\.0 %.*<i>0\.3<\/i>/);
  await rowOf(page, name).scrollIntoViewIfNeeded();
  await screenshots(page, "cluster-edges");
  await expect(rowOf(page, name)).toContainText("Silent for");
});

test("the audit logs show an account's change as text @long", async ({ page, database }) => {
  await api("POST", `/redis/rename/${database.id}`, { name: `${database.name}${HTML}` });
  await open(page, "/cluster/audit", OPERATOR_TOKEN);
  await page.getByRole("searchbox").fill(`${database.name} bold`);
  await expect(page.getByRole("row").nth(1)).toContainText(HTML);
  await expect(page.getByRole("row").nth(1)).toContainText("account demo");
  await page.getByRole("searchbox").clear();
  await screenshots(page, "cluster-audit");

  await page.getByRole("searchbox").fill(database.name);
  await page.getByRole("radio", { name: "Logins" }).click();
  await expect(page.getByText(/No line matches|Nothing recorded yet/)).toBeVisible();
  await page.getByRole("link", { name: "Accounts" }).click();
  await expect(page.getByRole("cell", { name: `Create Database: ${database.name}` })).toBeVisible();

  await page.getByRole("link", { name: "Moves" }).click();
  await expect(page.getByText(/Nothing is moving|Changes of placement|in progress/).first()).toBeVisible();
});

test("a change of placement is followed until it has ended @long", async ({ page, database }) => {
  await open(page, "/cluster/moves", OPERATOR_TOKEN);
  // A group has to be added and elect a leader first, so the change lasts for several polls.
  await api("PATCH", `/redis/database/${database.id}`, { primary_region: "eu-west", dedicated: true }, OPERATOR_TOKEN);
  await expect(rowOf(page, database.name)).toContainText(/Home: us-east.*Home: eu-west/);
  await screenshots(page, "cluster-moves");
  await expect(rowOf(page, database.name)).toBeHidden();
  await expect(page.getByText(/^Last completed/)).toBeVisible();
});

test.describe(() => {
  test.skip(!canKillNodes, "needs a demo of its own");

  let killed: string | undefined;

  test.afterEach(async () => {
    if (killed !== undefined) {
      await startNode(killed);
    }
  });

  test("a killed leader is replaced, diagnosed and started again @disruptive", async ({ page }) => {
    await expect.poll(async () => (await groupStatus()).state).toBe("healthy");
    await open(page, `/cluster/groups/${GROUP}`, OPERATOR_TOKEN);
    const { leader } = await groupStatus();
    await expect(rowOf(page, leader)).toContainText(/Leader\s*Healthy/);

    killed = leader;
    await killNode(leader);
    const changes = page.getByRole("log");
    await expect(changes).toContainText(`${leader} stopped responding`);
    await expect(changes).toContainText(`replaced ${leader} as leader of ${GROUP}`);
    await expect(picture(page)).toHaveAccessibleName(new RegExp(`Its leader is (?!${leader})eu-west-`));
    await expect(rowOf(page, leader)).toContainText(/Follower\s*Unreachable\s*Figures are \d+ s old/);
    await screenshots(page, "cluster-failure");

    await page.getByRole("link", { name: "Doctor", exact: true }).click();
    const finding = page.getByRole("article", { name: "node-silent" });
    await expect(finding).toContainText(leader);
    await expect(finding).toContainText("Start the node");
    await screenshots(page, "cluster-doctor");

    await startNode(leader);
    await page.goBack();
    await expect(changes).toContainText(`${leader} responds again`);
    await expect(rowOf(page, leader)).toContainText("Healthy");
  });
});
