// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { changesOf, formOf, parseForm } from "./configs";

test("a form gives back exactly the configs that it was made from", () => {
  for (const millis of ["-1", "0", "1", "90000", "604800000", "9223372036854775807"]) {
    const configs = {
      "retention.ms": millis,
      "max.message.bytes": "1048588",
      "segment.ms": "5",
      "cleanup.policy": "compact",
    };
    expect(parseForm(formOf(configs))).toEqual({ configs, errors: {} });
  }
  expect(formOf({ "retention.ms": "604800000", "retention.bytes": "1536" })).toMatchObject({
    retentionTime: "7 d",
    retentionSize: "1536 B",
  });
});

test.each(["7", "1.5 d", "-1 s", "7 GiB", "9223372036854775807 s"])("%s is no retention", (retentionTime) => {
  expect(parseForm({ ...formOf({}), retentionTime })).toEqual({
    configs: {},
    errors: { retentionTime: expect.stringContaining("unit") as string },
  });
});

test("a malformed or repeated line is an error", () => {
  expect(parseForm({ ...formOf({}), others: "segment.ms" }).errors.others).toContain("name=value");
  expect(parseForm({ ...formOf({}), retentionTime: "1h", others: "retention.ms=5" }).errors.others).toContain("twice");
});

test("only changed configs are sent, and an emptied one is reset", () => {
  const before = formOf({ "retention.ms": "60000", "retention.bytes": "1024", "segment.ms": "5" });
  expect(changesOf(before, { ...before, retentionTime: "60 s", retentionSize: "2kib", others: "" })).toEqual({
    configs: { "retention.bytes": "2048" },
    reset_configs: ["segment.ms"],
  });
});
