// SPDX-License-Identifier: Apache-2.0
import { canKillNodes, demoNodes, killNode, startNode } from "./demo";
import { OPERATOR_TOKEN, expect, origin, test } from "./fixtures";

const FIRST_VIEW_BYTES_MAX = 300_000;

test("the first view transfers less than 300 kB", async ({ page }) => {
  const sizes: Promise<number>[] = [];
  page.on("requestfinished", (request) => {
    if (new URL(request.url()).pathname.startsWith("/console/")) {
      sizes.push(request.sizes().then(({ responseBodySize }) => responseBodySize));
    }
  });

  // The redirect from the root keeps the fragment.
  await page.goto(`${origin()}/#token=${OPERATOR_TOKEN}`);
  await expect(page.getByRole("heading", { name: "Databases", exact: true })).toBeVisible();
  await page.waitForLoadState("networkidle");

  const total = (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
  console.log(`The first view transfers ${total} bytes in ${sizes.length} files.`);
  expect(total).toBeGreaterThan(FIRST_VIEW_BYTES_MAX / 10);
  expect(total).toBeLessThan(FIRST_VIEW_BYTES_MAX);
});

test("the licence notices name the bundled libraries", async ({ request }) => {
  const notices = await (await request.get(`${origin()}/console/licenses.txt`)).text();

  for (const library of ["react-dom", "react-aria-components", "@tanstack/react-query", "lucide-react"]) {
    expect(notices).toContain(`## ${library} `);
  }
});

test("every node serves the console, also after a restart @disruptive", async () => {
  test.skip(!canKillNodes, "needs a demo of its own");
  const nodes = demoNodes();
  const victim = nodes[nodes.length - 1];
  const serving = () =>
    Promise.all(
      nodes.map(({ consoleUrl }) =>
        fetch(`${consoleUrl}/console/`, { method: "HEAD" }).then(
          ({ ok }) => ok,
          () => false,
        ),
      ),
    );
  expect(nodes).toHaveLength(6);

  try {
    await killNode(victim.name);
    expect(await serving()).toEqual(nodes.map((node) => node !== victim));
  } finally {
    await startNode(victim.name);
  }
  await expect.poll(serving).not.toContain(false);
});
