// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import type { Command } from "../api/redis";
import { RedisError, type Reply } from "../api/resp";
import { fromLatin1 } from "../lib/bytes";
import { deleteBranch } from "./deleteBranch";
import { SCAN_COUNT } from "./KeyCursor";
import { HELD_BYTES_MAX, HELD_KEYS_MAX, KeyScan, ONE_STEP, TO_THE_END } from "./KeyScan";

const visible = (): Promise<void> => Promise.resolve();
const namesOf = (scan: KeyScan): string[] => scan.snapshot().keys.map(({ name }) => name);
const numbered = (page: number, count: number): string[] => Array.from({ length: count }, (_, i) => `k:${page}:${i}`);

/** Answers SCAN with scripted pages, which a real server cannot be made to return. The cursor is the page's number. */
function server(pages: number, pageAt: (page: number, command: Command) => string[]) {
  const cursors: number[] = [];
  return {
    cursors,
    async read(command: Command): Promise<Reply> {
      const page = Number(command[1]);
      cursors.push(page);
      return [String((page + 1) % pages), pageAt(page, command).flatMap((name) => [fromLatin1(name), "string"])];
    },
  };
}

test("a scan goes on through empty pages and lists a repeated key once", async () => {
  const scan = new KeyScan(
    server(50, (page) => (page % 20 === 9 ? ["b", "a"] : [])),
    {},
    visible,
  );
  await scan.run(ONE_STEP);
  expect([scan.snapshot().status, namesOf(scan)]).toEqual(["complete", ["a", "b"]]);
});

test("a run pauses at either budget, and the next continues there", async () => {
  const redis = server(100, (page) => (page < 3 ? [] : numbered(page, 2)));
  const scan = new KeyScan(redis, {}, visible);
  await scan.run({ requests: 3, keys: 4 });
  expect(scan.snapshot()).toMatchObject({ status: "paused", keys: [], examined: 3 * SCAN_COUNT });
  await scan.run({ requests: 3, keys: 4 });
  expect(redis.cursors).toEqual([0, 1, 2, 3, 4]);
  expect(namesOf(scan)).toHaveLength(4);
});

test("a scan ends when it holds too many keys or bytes", { timeout: 60_000 }, async () => {
  const many = new KeyScan(
    server(100, (page) => numbered(page, HELD_KEYS_MAX / 4)),
    {},
    visible,
  );
  await many.run(TO_THE_END);
  expect([many.snapshot().status, many.snapshot().keys.length]).toEqual(["full", HELD_KEYS_MAX]);

  const redis = server(100, () => []);
  const large = new KeyScan(redis, {}, visible);
  large.put("x".repeat(HELD_BYTES_MAX), "string");
  await large.run(TO_THE_END);
  expect([large.snapshot().status, redis.cursors]).toEqual(["full", []]);
});

test("nothing is sent while the tab is hidden, nor afterwards if the scan was stopped meanwhile", async () => {
  let show = (): void => {};
  const shown = new Promise<void>((resolve) => (show = resolve));
  const redis = server(1, () => ["a"]);
  const scan = new KeyScan(redis, {}, () => shown);
  const stopped = scan.run(ONE_STEP);
  scan.stop();
  expect(scan.snapshot().status).toBe("paused");
  const resumed = scan.run(ONE_STEP);
  await new Promise(setImmediate);
  expect(redis.cursors).toEqual([]);
  show();
  await Promise.all([stopped, resumed]);
  expect([scan.snapshot().status, redis.cursors]).toEqual(["complete", [0]]);
});

test("a failure keeps the keys and the position", async () => {
  let failures = 1;
  const redis = server(2, (page) => {
    if (page === 1 && failures-- > 0) {
      throw new RedisError("TRYAGAIN");
    }
    return [`k${page}`];
  });
  const scan = new KeyScan(redis, {}, visible);
  await scan.run(ONE_STEP);
  expect([scan.snapshot().status, namesOf(scan)]).toEqual(["failed", ["k0"]]);
  await scan.run(ONE_STEP);
  expect([redis.cursors, namesOf(scan)]).toEqual([
    [0, 1, 1],
    ["k0", "k1"],
  ]);
});

test("pages shrink until they fit the limit on replies", async () => {
  const redis = server(1, (_, command) => {
    if (Number(command[3]) > 100) {
      throw new RedisError("ERR max request size exceeded");
    }
    return ["a"];
  });
  const scan = new KeyScan(redis, {}, visible);
  await scan.run(ONE_STEP);
  expect(namesOf(scan)).toEqual(["a"]);
});

test("a page in flight does not bring back a deleted key", async () => {
  const redis = server(1, () => {
    if (redis.cursors.length > 1) {
      return ["b"];
    }
    scan.remove(["a"]);
    return ["a", "b"];
  });
  const scan: KeyScan = new KeyScan(redis, {}, visible);
  await scan.run(ONE_STEP);
  expect(namesOf(scan)).toEqual(["b"]);
});

test("an opened key is listed only if it is known to match the filter", () => {
  const listed = [{}, { type: "hash" }, { type: "set" }, { glob: fromLatin1("x*") }].map((filter) => {
    const scan = new KeyScan(
      server(1, () => []),
      filter,
      visible,
    );
    scan.put("a", "hash");
    return namesOf(scan).length;
  });
  expect(listed).toEqual([1, 1, 0, 0]);
});

function deletion(onWrite: (writes: number, abort: AbortController) => void) {
  const abort = new AbortController();
  let writes = 0;
  const write = async (command: Command): Promise<Reply> => {
    onWrite(++writes, abort);
    return BigInt(command.length - 1);
  };
  const redis = { ...server(4, (page) => numbered(page, page === 1 ? 0 : 10)), write };
  return deleteBranch(redis, "k:", { signal: abort.signal, whenVisible: visible, onProgress: () => {} });
}

test("a branch is deleted to the end of the scan", async () => {
  expect(await deletion(() => {})).toMatchObject({ status: "complete", deleted: 30 });
});

test("a stopped deletion counts the batch that was in flight", async () => {
  const result = await deletion((writes, abort) => writes === 2 && abort.abort());
  expect(result).toMatchObject({ status: "stopped", deleted: 20, inDoubt: 0 });
});

test("a failed batch is reported as in doubt, even after a stop", async () => {
  const result = await deletion((writes, abort) => {
    if (writes === 2) {
      abort.abort();
      throw new RedisError("UNKNOWN");
    }
  });
  expect(result).toMatchObject({ status: "failed", deleted: 10, inDoubt: 10 });
});
