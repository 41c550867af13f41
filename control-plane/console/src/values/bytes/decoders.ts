// SPDX-License-Identifier: Apache-2.0
import { concatBytes, toBase64, toText, type Bytes } from "../../lib/bytes";

/** A small value can expand a thousandfold. */
export const DECODED_BYTES_MAX = 1024 * 1024;

/** A value is loaded whole before it is decoded. */
export const ENCODED_BYTES_MAX = 8 * 1024 * 1024;

export const isGzip = (bytes: Bytes): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

/** Whether it starts like a map or an array of MessagePack. */
export function isMessagePack([first = 0]: Bytes): boolean {
  return (first >= 0x80 && first <= 0x9f) || (first >= 0xdc && first <= 0xdf);
}

/** Decompresses the start of a value; `isCut` if there is more. */
export async function gunzip(bytes: Bytes): Promise<{ bytes: Bytes; isCut: boolean }> {
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip")).getReader();
  const parts: Bytes[] = [];
  for (let total = 0; total <= DECODED_BYTES_MAX;) {
    const { done, value } = await reader.read().catch(() => Promise.reject(new Error("this is not valid gzip")));
    if (done) {
      return { bytes: concatBytes(parts), isCut: false };
    }
    parts.push(value);
    total += value.length;
  }
  await reader.cancel();
  return { bytes: concatBytes(parts).subarray(0, DECODED_BYTES_MAX), isCut: true };
}

/** Like JSON.stringify, but 64-bit integers stay exact, and what JSON lacks is described. */
function toJson(value: unknown): string {
  if (typeof value === "bigint" || (typeof value === "number" && Number.isFinite(value))) {
    return String(value);
  }
  if (typeof value === "number") {
    return JSON.stringify(String(value));
  }
  if (value instanceof Uint8Array) {
    return `{"$base64":"${toBase64(new Uint8Array(value))}"}`;
  }
  if (Array.isArray(value)) {
    return `[${value.map(toJson).join(",")}]`;
  }
  if (typeof value === "object" && value !== null && !(value instanceof Date)) {
    return `{${Object.entries(value)
      .map(([key, each]) => `${JSON.stringify(key)}:${toJson(each)}`)
      .join(",")}}`;
  }
  return JSON.stringify(value);
}

/** A MessagePack value as JSON text. The library is loaded on first use. */
export async function unpack(bytes: Bytes): Promise<string> {
  const { decode } = await import("@msgpack/msgpack");
  try {
    // No collection can have more elements than the value has bytes.
    const limits = { maxArrayLength: bytes.length, maxMapLength: bytes.length };
    return toJson(decode(bytes, { useBigInt64: true, ...limits }));
  } catch (error) {
    throw new Error("this is not valid MessagePack", { cause: error });
  }
}

/** What a gzip or MessagePack value contains, including MessagePack within gzip. */
export async function decodeValue(bytes: Bytes): Promise<{ bytes: Bytes; json?: string; isCut: boolean }> {
  if (!isGzip(bytes)) {
    const json = await unpack(bytes);
    return { bytes, json: json.slice(0, DECODED_BYTES_MAX), isCut: json.length > DECODED_BYTES_MAX };
  }
  const inner = await gunzip(bytes);
  const mayBePacked = !inner.isCut && isMessagePack(inner.bytes) && toText(inner.bytes) === undefined;
  return { ...inner, json: mayBePacked ? await unpack(inner.bytes).catch(() => undefined) : undefined };
}
