// SPDX-License-Identifier: Apache-2.0
// A site's edge functions. They write to topics over HTTP, and so keep no connection open.
import { Kafka } from "@upstash/kafka";
import { listen } from "../jobs/http.js";

const url = process.env.UPSTASH_REDIS_REST_URL ?? "http://127.0.0.1:8090";
const token = process.env.UPSTASH_REDIS_REST_TOKEN ?? "demo-token";
const producer = new Kafka({
  url: process.env.UPSTASH_KAFKA_REST_URL ?? url,
  username: process.env.UPSTASH_KAFKA_REST_USERNAME ?? "default",
  password: process.env.UPSTASH_KAFKA_REST_PASSWORD ?? token,
}).producer();

console.log(await listen({ "POST /clicks": recordClick, "POST /orders": placeOrder }));

/**
 * Appends the page in the body to a topic. The key keeps each visitor's clicks in one partition, and so in order.
 * @param {Request} request
 * @param {string} visitor
 */
async function recordClick(request, visitor) {
  await producer.produce("page-clicks", await request.text(), { key: visitor });
  return new Response(null, { status: 204 });
}

/**
 * Stores an order together with its event: a crash cannot leave one without the other.
 * @param {Request} request
 * @param {string} id
 */
async function placeOrder(request, id) {
  const item = await request.text();
  const response = await fetch(`${url}/multi-exec`, {
    method: "POST",
    headers: { Authorization: `Bearer ${token}` },
    body: JSON.stringify([
      ["HSET", `order:${id}`, "item", item],
      ["TOPIC.ADD", "orders", JSON.stringify({ id, item }), "KEY", id],
    ]),
  });
  if (!response.ok) {
    throw new Error(await response.text());
  }
  return new Response(null, { status: 201 });
}
