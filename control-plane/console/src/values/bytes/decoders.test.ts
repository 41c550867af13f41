// SPDX-License-Identifier: Apache-2.0
import { gzipSync } from "node:zlib";
import { encode } from "@msgpack/msgpack";
import { expect, test } from "vitest";
import { toText } from "../../lib/bytes";
import { DECODED_BYTES_MAX, decodeValue } from "./decoders";

const gzip = (content: string | Uint8Array) => new Uint8Array(gzipSync(content));

test("MessagePack keeps 64-bit integers and binary data, also within gzip", async () => {
  const packed = new Uint8Array(
    encode({ id: 9007199254740993n, raw: Uint8Array.of(255), list: [null, NaN] }, { useBigInt64: true }),
  );
  const json = '{"id":9007199254740993,"raw":{"$base64":"/w=="},"list":[null,"NaN"]}';
  expect((await decodeValue(packed)).json).toBe(json);
  expect((await decodeValue(gzip(packed))).json).toBe(json);
});

test("gzip is cut at the limit, and not before", async () => {
  expect(toText((await decodeValue(gzip("héllo"))).bytes)).toBe("héllo");
  expect((await decodeValue(gzip(new Uint8Array(DECODED_BYTES_MAX)))).isCut).toBe(false);
  const bomb = await decodeValue(gzip(new Uint8Array(20 * DECODED_BYTES_MAX)));
  expect([bomb.isCut, bomb.bytes.length]).toEqual([true, DECODED_BYTES_MAX]);
});

test("a damaged value is refused", async () => {
  await expect(decodeValue(gzip("hello").slice(0, -3))).rejects.toThrow("not valid gzip");
  await expect(decodeValue(Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff))).rejects.toThrow("not valid MessagePack");
});
