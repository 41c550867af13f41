// SPDX-License-Identifier: Apache-2.0
import { expect, test } from "vitest";
import { RedisError } from "../../api/resp";
import { shrinking } from "./limits";
import { PAGE_ROWS, pageOfIds, pageOfScan, type Page, type Position } from "./paging";

test.each([1, 7, 49, 50, 51, 130, 1000])(
  "pages list each element once if a scan returns %i at a time",
  async (size) => {
    const all = Array.from({ length: 300 }, (_, i) => i);
    const scan = async (cursor: string) => {
      const end = Number(cursor) + size;
      return { rows: all.slice(Number(cursor), end), cursor: end >= all.length ? "0" : String(end), bytes: 0 };
    };
    const listed: number[] = [];
    for (let position: Position | undefined = { offset: 0 }; position;) {
      expect(position.offset).toBe(listed.length);
      const page: Page<number> = await pageOfScan(position, scan);
      expect(page.rows.length).toBeLessThanOrEqual(PAGE_ROWS);
      listed.push(...page.rows);
      position = page.next;
    }
    expect(listed).toEqual(all);
  },
);

test("a scan without matches stops at its budget and can be continued", async () => {
  const page = await pageOfScan({ offset: 0 }, async (cursor) => ({ rows: [], cursor: `${+cursor + 1}`, bytes: 0 }));
  expect(page).toEqual({ rows: [], next: { offset: 0, cursor: "20", skip: 0 } });
});

test("a page of IDs has a next one only if the read was full", () => {
  const rows = Array.from({ length: PAGE_ROWS + 1 }, (_, i) => ({ id: `${i}-0` }));
  expect(pageOfIds(rows, PAGE_ROWS + 1, { offset: 0 }).next).toEqual({ offset: 50, cursor: "(49-0" });
  expect(pageOfIds(rows.slice(1), PAGE_ROWS + 1, { offset: 0 }).next).toBeUndefined();
  expect(pageOfIds(rows.slice(0, 3), 3, { offset: 0 }).next).toEqual({ offset: 3, cursor: "(2-0" });
});

test("only a read that is too large is repeated, down to a count of 1", async () => {
  const countsUntil = async (message: string) => {
    const counts: number[] = [];
    const read = shrinking(50, async (count) => {
      counts.push(count);
      throw new RedisError(message);
    });
    await expect(read).rejects.toThrow(message);
    return counts;
  };
  expect(await countsUntil("ERR max request size exceeded. Limit: 1024 bytes")).toEqual([50, 12, 3, 1]);
  expect(await countsUntil("WRONGTYPE")).toEqual([50]);
});
