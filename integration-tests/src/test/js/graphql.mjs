// SPDX-License-Identifier: Apache-2.0
// Checks the GraphQL API with urql, Apollo, graphql-request, graphql-sse, graphql-js and graphql-http's audit.
// HOME_URL is the database's home region.
import assert from "node:assert/strict";
import { ApolloClient, CombinedGraphQLErrors, HttpLink, InMemoryCache } from "@apollo/client/core";
import { Client, fetchExchange } from "@urql/core";
import { buildClientSchema, getIntrospectionQuery, parse, validate, validateSchema } from "graphql";
import { auditServer } from "graphql-http";
import { ClientError, GraphQLClient, gql } from "graphql-request";
import { createClient } from "graphql-sse";
import { check, run, setting } from "./checks.mjs";

const bearer = (token) => ({ authorization: `Bearer ${token}` });
const clientOf = (url, token = setting("TOKEN")) => new GraphQLClient(`${url}/graphql`, { headers: bearer(token) });
const home = clientOf(setting("HOME_URL"));
const far = clientOf(setting("FAR_URL"));

/** Starts an operation over server-sent events, and returns its results once the server has accepted it. */
async function stream(query, token = setting("TOKEN")) {
  let on;
  const connected = new Promise((resolve) => (on = { connected: resolve }));
  const client = createClient({ url: `${setting("FAR_URL")}/graphql`, headers: bearer(token), retryAttempts: 0 });
  const results = client.iterate({ query }, on);
  await connected;
  return { next: async () => (await results.next()).value, close: () => client.dispose() };
}

const publish = (channel, message) =>
  home.request(
    gql`
      mutation ($channel: String!, $message: String!) {
        redisPublish(channel: $channel, message: $message)
      }
    `,
    { channel, message },
  );

check("GraphiQL's introspection gives a valid schema, with the fields of Upstash's API", async () => {
  const options = { specifiedByUrl: true, directiveIsRepeatable: true, schemaDescription: true, inputValueDeprecation: true };
  const schema = buildClientSchema(await home.request(getIntrospectionQuery(options)));
  assert.deepEqual(validateSchema(schema), []);
  const document = `
    query Reads($key: String!, $keys: [String!]!) {
      redisGet(key: $key) redisMGet(keys: $keys) redisHGetAll(key: $key) { field value }
      redisZRevRangeWithScores(key: $key, min: 0, max: 9) { member score }
    }
    mutation Writes($key: String!, $seconds: Int!, $pairs: [String!]!) @transaction {
      redisSetEX(key: $key, value: "v", seconds: $seconds) redisMSet(keyValuePairs: $pairs)
      redisHMSet(key: $key, fieldValuePairs: $pairs) redisZAdd(key: $key, score: 1.5, member: "m")
    }`;
  assert.deepEqual(validate(schema, parse(document)), []);
});

check("a sync token makes a remote region read a write", async () => {
  for (let i = 0; i < 10; i++) {
    const { headers } = await home.rawRequest(`mutation { redisSet(key: "city", value: "city ${i}") }`);
    const token = { "upstash-sync-token": headers.get("upstash-sync-token") };
    assert.deepEqual(await far.request(`{ city: redisGet(key: "city") }`, {}, token), { city: `city ${i}` });
  }
});

check("64-bit numbers and infinite scores are exact", async () => {
  const document = `mutation ($by: Int64!) @transaction {
    n: redisIncrBy(key: "big", increment: $by) score: redisZIncrBy(key: "z", increment: "-inf", member: "m") }`;
  const { n, score } = await far.request(document, { by: String(2n ** 63n - 1n) });
  assert.deepEqual([BigInt(n), score], [2n ** 63n - 1n, "-inf"]);
});

check("errors reach the client with their codes", async () => {
  const hasCode = (code) => (error) => error instanceof ClientError && error.response.errors[0].extensions.code === code;
  const reader = clientOf(setting("FAR_URL"), setting("READER_TOKEN"));
  await assert.rejects(reader.request(`mutation { redisDel(keys: "city") }`), hasCode("NOPERM"));
  await assert.rejects(reader.request(`{ nothing }`), hasCode("GRAPHQL_VALIDATION_FAILED"));
});

check("subscriptions receive the messages of channels and patterns", async () => {
  const channels = await stream(`subscription { m: redisSubscribe(channels: ["a", "b"]) { channel message } }`);
  const binary = await stream(`subscription @base64 { m: redisSubscribe(channels: "YQ==") { channel message } }`);
  const patterns = await stream(`subscription { redisPSubscribe(patterns: "b*") { pattern text: message } }`);
  await publish("a", "one\ntwo");
  await publish("b", "three");
  assert.deepEqual(await channels.next(), { data: { m: { channel: "a", message: "one\ntwo" } } });
  assert.deepEqual(await channels.next(), { data: { m: { channel: "b", message: "three" } } });
  assert.deepEqual(await binary.next(), { data: { m: { channel: "YQ==", message: "b25lCnR3bw==" } } });
  assert.deepEqual(await patterns.next(), { data: { redisPSubscribe: { pattern: "b*", text: "three" } } });
  [channels, binary, patterns].forEach((open) => open.close());
});

check("a subscription needs its channel's permission, and ends when that is lost", async () => {
  const command = async (...words) =>
    (await far.request(`mutation ($words: [String!]!) { redis(command: $words) }`, { words })).redis;
  await command("ACL", "SETUSER", "listener", "on", ">listener-password", "&news", "+@all");
  const token = await command("ACL", "RESTTOKEN", "listener", "listener-password");
  const refused = await stream(`subscription { redisSubscribe(channels: "secrets") { message } }`, token);
  assert.equal((await refused.next()).errors[0].extensions.code, "NOPERM");
  const news = await stream(`subscription { redisSubscribe(channels: "news") { message } }`, token);
  await command("ACL", "SETUSER", "listener", "resetchannels");
  assert.match((await news.next()).errors[0].message, /disconnected/);
  assert.equal(await news.next(), undefined);
});

check("graphql-sse also runs queries, and receives validation errors", async () => {
  const ping = await stream(`{ redisPing }`);
  assert.deepEqual([await ping.next(), await ping.next()], [{ data: { redisPing: "PONG" } }, undefined]);
  for (const query of [`subscription { nothing }`, `subscription { __typename }`]) {
    assert.equal((await (await stream(query)).next()).errors[0].extensions.code, "GRAPHQL_VALIDATION_FAILED");
  }
});

check("the GraphQL over HTTP audit passes, except that a body of any type is read as JSON", async () => {
  const results = await auditServer({ url: `${setting("HOME_URL")}/graphql?_token=${setting("TOKEN")}` });
  const required = results.filter(({ name }) => !name.startsWith("MAY"));
  assert.ok(required.length > 30);
  assert.deepEqual(
    required.filter(({ status }) => status !== "ok").map(({ name }) => name),
    ["SHOULD respond with 4xx status code if content-type is not supplied on POST requests"],
  );
});

const SET = parse(`mutation Set($key: String!, $value: String!) { redisSet(key: $key, value: $value) }`);
const GET = parse(`query Get($key: String!) { redisGet(key: $key) }`);

check("urql works with its defaults, which send queries with GET", async () => {
  const url = `${setting("HOME_URL")}/graphql`;
  const client = new Client({ url, exchanges: [fetchExchange], fetchOptions: { headers: bearer(setting("TOKEN")) } });
  assert.deepEqual((await client.mutation(SET, { key: "urql é+", value: "1" })).data, { redisSet: "OK" });
  assert.deepEqual((await client.query(GET, { key: "urql é+" })).data, { redisGet: "1" });
  const { error } = await client.query(`{ nothing }`, {});
  assert.equal(error?.graphQLErrors[0].extensions.code, "GRAPHQL_VALIDATION_FAILED");
});

check("Apollo works with POST and GET, and gets an invalid document's errors", async () => {
  for (const useGETForQueries of [false, true]) {
    const link = new HttpLink({ uri: `${setting("HOME_URL")}/graphql`, headers: bearer(setting("TOKEN")), useGETForQueries });
    const client = new ApolloClient({ link, cache: new InMemoryCache() });
    const variables = { key: `apollo ${useGETForQueries}` };
    await client.mutate({ mutation: SET, variables: { ...variables, value: "1" } });
    assert.deepEqual((await client.query({ query: GET, variables })).data, { redisGet: "1" });
    await assert.rejects(client.query({ query: parse(`{ nothing }`) }), (error) => CombinedGraphQLErrors.is(error));
  }
});

await run(() => {});
