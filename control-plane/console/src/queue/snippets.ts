// SPDX-License-Identifier: Apache-2.0

interface Snippet {
  name: string;
  place: string;
  code: string;
}

/** They take their addresses and secrets from the environment. */
export const SNIPPETS: readonly [Snippet, ...Snippet[]] = [
  {
    name: "Publish",
    place: "publish.mjs, after npm install @upstash/qstash",
    code: `import { Client } from "@upstash/qstash";

const { messageId } = await new Client().publishJSON({
  url: "https://example.com/api/ship",
  body: { order: 17 },
});
console.log(messageId);`,
  },
  {
    name: "Receive",
    place: "A request handler",
    code: `import { Receiver } from "@upstash/qstash";

export async function POST(request) {
  const body = await request.text();
  const signature = request.headers.get("Upstash-Signature");
  // Throws unless the queue has signed this body.
  await new Receiver().verify({ body, signature });
  return new Response("OK");
}`,
  },
  {
    name: "Workflow",
    place: "A request handler, after npm install @upstash/workflow",
    code: `import { serve } from "@upstash/workflow";

export const { handler } = serve(async (context) => {
  await context.run("welcome", () => console.log("Hello"));
  await context.sleep("wait", "3d");
  await context.run("remind", () => console.log("Hello again"));
});`,
  },
];
