// SPDX-License-Identifier: Apache-2.0
// People, teams and accounts, on a single server from `meridian init`.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, type Page } from "@playwright/test";
import { HTML, screenshots } from "./fixtures";
import { awaitReady, DISTRIBUTION, enableSignIn, freeOffset, PORTS, start } from "./machines";
import { newKey, signIn, startProvider } from "./provider";

const verified = (email: string, ...groups: string[]) => ({ email, email_verified: true, groups });
const people = {
  ada: verified("Ada@example.com"),
  bob: verified("bob@elsewhere.org"),
  eve: { email: "eve@example.com", email_verified: false },
  sub: verified("sub@notexample.com"),
  ops: verified("ops@elsewhere.org", "/Platform Ops", "web"),
  twin: verified("ada@example.com"),
};

let folder: string;
let origin: string;
let provider: Awaited<ReturnType<typeof startProvider>>;
let node: ReturnType<typeof start>;
let serve: () => Promise<void>;

test.use({ ignoreHTTPSErrors: true });

test.beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "meridian-account-"));
  const offset = await freeOffset(1);
  origin = `https://127.0.0.1:${PORTS.console + offset}`;
  provider = await startProvider([`${origin}/console/`], people);
  const options = { cwd: folder, env: { PATH: `${DISTRIBUTION}/bin:${process.env.PATH}` } };
  await start(`meridian init --region local=127.0.0.1 --port-offset ${offset}`, options).output();
  enableSignIn(join(folder, "main/local-1/node.yaml"), {
    ...provider.settings,
    domains: "example.com",
    groups: { ops: { group: "/Platform Ops", "operator-role": "admin" }, web: { team: "Web" } },
  });
  serve = async () => {
    node = start("meridian server --config main/local-1/node.yaml", options);
    await awaitReady(PORTS.admin + offset, node.text);
  };
  await serve();
});

test.afterAll(async () => {
  await node?.stop();
  provider?.stop();
  rmSync(folder, { recursive: true, force: true });
});

const rows = (page: Page, table: string) => page.getByRole("table", { name: table }).locator("tbody tr");
const link = (page: Page, name: string) => page.getByRole("link", { name, exact: true }).first().click();

async function call(page: Page, token: string, path: string, method = "GET", data?: object) {
  const response = await page.request.fetch(`${origin}/v2${path}`, {
    method,
    data,
    headers: { Authorization: `Bearer ${token}` },
  });
  return { status: response.status(), body: await response.json() };
}

/** Opens a dialog, fills its first field if there is a text, and submits it. */
async function submit(page: Page, button: string, text?: string) {
  await page.getByRole("button", { name: button, exact: true }).click();
  const dialog = page.getByRole("dialog");
  if (text !== undefined) {
    await dialog.getByRole("textbox").first().fill(text);
  }
  await dialog.locator("button[type=submit]").click();
  await expect(dialog).toBeHidden();
}

test("a person signs in, and creates a key that outlasts the session and the provider", async ({ page }) => {
  const token = await signIn(page, origin, "ada");
  await expect(page.getByRole("banner")).toContainText("ada@example.com");
  await link(page, "Account");
  await submit(page, "Create key", HTML);
  await page.getByRole("button", { name: "Show API key" }).click();
  const key = await page.getByRole("group", { name: "API key", exact: true }).locator("code").innerText();
  await expect(rows(page, "API keys")).toContainText([HTML]);
  await screenshots(page, "account-keys");
  await link(page, "Audit log");
  await expect(rows(page, "changes").first()).toContainText("Create API Key");
  expect((await call(page, `${token}.operator`, "/cluster/status")).status).toBe(401);
  expect(
    await page
      .context()
      .cookies(origin)
      .then((all) => all.filter(({ value }) => value.includes(token))),
  ).toEqual([]);

  provider.faults.isDown = true;
  try {
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("button", { name: "Continue with Example" }).click();
    await expect(page.getByRole("alert")).toContainText("API keys still work");
    await screenshots(page, "sign-in-provider");
    expect((await call(page, token, "/account")).status).toBe(401);
    expect((await call(page, key, "/account")).body.email).toBe("ada@example.com");
  } finally {
    provider.faults.isDown = false;
  }
});

test("a wrong token, issuer, state or person gets no session @long", async ({ page }) => {
  test.setTimeout(300_000);
  const refused = async (login: string, reason: string) => {
    expect(await signIn(page, origin, login), reason).toBe("");
    await expect(page.getByRole("main")).toContainText(reason, { ignoreCase: true });
  };
  await refused("bob", "bob@elsewhere.org may not use");
  await refused("sub", "may not use");
  await refused("eve", "no verified e-mail address");

  const wrong = {
    issuer: { iss: "http://127.0.0.1:1" },
    audience: { aud: "another" },
    nonce: { nonce: "another" },
    expired: { exp: 1 },
  };
  for (const [reason, claims] of Object.entries(wrong)) {
    provider.faults.claims = claims;
    await refused("ada", reason).finally(() => delete provider.faults.claims);
  }
  provider.faults.claims = { hd: "elsewhere.org" };
  await refused("twin", "an account that your organization manages").finally(() => delete provider.faults.claims);
  provider.faults.key = newKey();
  await refused("ada", "signature").finally(() => delete provider.faults.key);

  const changes = {
    "state is wrong": [/state=\w+/, "state=x"],
    "issuer is wrong": [/iss=[^&"]+/, "iss=http://other"],
    invalid_grant: [/code=/, "code=x"],
  } as const;
  for (const [reason, [from, to]] of Object.entries(changes)) {
    await page.route(
      "**/sign-in/finish",
      (route) => route.continue({ postData: route.request().postData()?.replace(from, to) }),
      { times: 1 },
    );
    await refused("ada", reason);
  }

  const finished = page.waitForRequest("**/sign-in/finish");
  const token = await signIn(page, origin, "ada");
  const body = (await finished).postDataJSON();
  expect((await call(page, "", "/sign-in/finish", "POST", body)).body.error, "a replay").toContain("invalid_grant");
  await page.goto(body.callback_url);
  await expect(page.getByRole("banner"), "a link from another site").toContainText("ada@example.com");

  const twin = await signIn(page, origin, "twin");
  const { name } = (await call(page, twin, "/account")).body;
  expect(name, "the same address with another subject").not.toBe((await call(page, token, "/account")).body.name);
  const operator = readFileSync(join(folder, "main/secrets/operator-token"), "utf8").trim();
  expect((await call(page, operator, `/accounts/${name}`, "DELETE")).status).toBe(200);
  expect((await call(page, twin, "/account")).status).toBe(401);
});

test("groups and invitations give teams and roles, and an operator takes access away @long", async ({ page }) => {
  test.setTimeout(300_000);
  await signIn(page, origin, "ada");
  await link(page, "Account");
  await link(page, "Teams");
  await submit(page, "Create team", "Shop");
  await submit(page, "Invite", "Bob@elsewhere.org");
  await expect(rows(page, "open invitations")).toContainText(["bob@elsewhere.org"]);
  await screenshots(page, "account-teams");
  expect(await signIn(page, origin, "bob"), "a team's invitation admits nobody").toBe("");

  const ops = await signIn(page, origin, "ops");
  await expect(page.getByLabel("Act as").getByRole("option")).toHaveText(["Personal", "Team Web", "Operator"]);
  const [web] = (await call(page, ops, "/teams")).body;
  const teamKey = (await call(page, `${ops}.${web.team_id}`, "/api-key", "POST", { name: "ci" })).body.api_key;
  expect((await call(page, teamKey, "/account")).body.role).toBe("dev");
  const promotion = { team_id: web.team_id, member_email: "ops@elsewhere.org", member_role: "admin" };
  expect((await call(page, `${ops}.operator`, "/teams/member", "POST", promotion)).body.error).toContain(
    "from a group",
  );
  await page.getByLabel("Act as").selectOption("operator");
  await expect(page.getByRole("link", { name: "Cluster" })).toBeVisible();
  await link(page, "Account");
  await link(page, "Accounts");
  await submit(page, "Invite", "bob@elsewhere.org");

  const other = await page.context().newPage();
  const first = await signIn(other, origin, "bob");
  const second = await signIn(other, origin, "bob");
  await expect(other.getByLabel("Act as").getByRole("option")).toHaveText(["Personal", "Team Shop"]);
  expect((await call(page, `${second}.${web.team_id}`, "/redis/databases")).status).toBe(401);
  await link(other, "Account");
  await link(other, "Sessions");
  await screenshots(other, "account-sessions");
  await submit(other, "End the session from 127.0.0.1");
  expect((await call(page, first, "/account")).status).toBe(401);

  await page.reload();
  await submit(page, "Disable bob@elsewhere.org");
  await screenshots(page, "account-accounts");
  await link(other, "Teams");
  await expect(other.getByText("Your session has ended")).toBeVisible();
  expect(await signIn(other, origin, "bob")).toBe("");

  people.ops.groups = [];
  expect(await signIn(other, origin, "ops")).toBe("");
  for (const token of [ops, `${ops}.operator`, teamKey]) {
    expect((await call(page, token, "/account")).status).toBe(401);
  }
});

// It comes last, because it leaves the node with short sessions.
test("a session outlasts a restart, and expires after its lifetime @long", async ({ page }) => {
  test.setTimeout(300_000);
  const status = async (token: string) => (await call(page, token, "/account")).status;
  const lasting = await signIn(page, origin, "ada");
  await node.stop();
  const file = join(folder, "main/local-1/node.yaml");
  writeFileSync(file, readFileSync(file, "utf8").replace("sign-in: {", '$&"session-lifetime":"20s",'));
  await serve();

  const brief = await signIn(page, origin, "ada");
  expect(await status(brief)).toBe(200);
  await expect.poll(() => status(brief), { timeout: 60_000 }).toBe(401);
  await expect(page.getByText("Your session has ended")).toBeVisible();
  expect(await status(lasting)).toBe(200);
});
