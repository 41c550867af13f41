// SPDX-License-Identifier: Apache-2.0
// A database's queue with the real SDKs, and a destination on loopback for its messages.
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { Page } from "@playwright/test";
import { test as base, createDatabase, expect, open } from "./fixtures";

/** The server's tests install the SDKs. */
const sdk = createRequire(new URL("../../../integration-tests/src/test/js/", import.meta.url));

type Handler = (request: Request) => Response | Promise<Response>;

async function startQueue(page: Page, database: Awaited<ReturnType<typeof createDatabase>>) {
  const { rest_url: baseUrl, rest_token: token } = database.record;
  const handlers = new Map<string, Handler>();
  const received: { path: string; headers: Record<string, unknown>; body: string }[] = [];
  const server = createServer(async (incoming, outgoing) => {
    const { method, url: path = "", headers } = incoming;
    const body = await buffer(incoming);
    received.push({ path, headers, body: body.toString() });
    const init = { method, headers: headers as Record<string, string>, body: body.length > 0 ? body : undefined };
    const response = (await handlers.get(path)?.(new Request(url(path), init))) ?? new Response("OK");
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(await response.text());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = (path: string) => `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  const client = new (sdk("@upstash/qstash").Client)({ baseUrl, token });
  return {
    client,
    url,
    /** Any other path answers 200. */
    on: (path: string, handler: Handler) => handlers.set(path, handler),
    received: (path: string) => received.filter((request) => request.path === path),
    open: (view: string, credential?: string) => open(page, `/databases/${database.id}/queue/${view}`, credential),

    /** Serves a function as a workflow, and returns it as `context.invoke` takes it. */
    // eslint-disable-next-line @typescript-eslint/no-explicit-any -- The SDK's types are out of reach.
    serve(path: string, routeFunction: (context: any) => Promise<unknown>) {
      const options = { qstashClient: client, env: { QSTASH_URL: baseUrl, QSTASH_TOKEN: token } };
      handlers.set(path, sdk("@upstash/workflow").serve(routeFunction, options).handler);
      return { routeFunction, options, workflowId: path.slice(1) };
    },
    workflows: () => new (sdk("@upstash/workflow").Client)({ baseUrl, token }),

    /** Calls a route that the SDKs lack. */
    async call(method: string, path: string) {
      const response = await fetch(`${baseUrl}/v2${path}`, { method, headers: { Authorization: `Bearer ${token}` } });
      expect(response.ok, `${method} ${path}`).toBe(true);
      return response.json();
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

export const test = base.extend<{ queue: Awaited<ReturnType<typeof startQueue>> }>({
  queue: async ({ page, database }, use) => {
    const queue = await startQueue(page, database);
    await use(queue);
    queue.close();
  },
});

/** Sends each change twice, as a browser does when a connection closes before the response. */
export function repeatChanges(page: Page) {
  return page.route("**/{qstash,kafka}/**", async (route) => {
    if (route.request().method() !== "GET") {
      await route.fetch();
    }
    await route.continue();
  });
}

export const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();

/** Presses a button of the open dialog, and waits until that has closed. */
export async function confirm(page: Page, name: string) {
  await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
}
