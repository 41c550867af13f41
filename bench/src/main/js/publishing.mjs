// SPDX-License-Identifier: Apache-2.0
// The load that both producers generate. Load.java describes its options, and Arrivals.java the bodies.
import { setTimeout as pause } from "node:timers/promises";
import { inParallel } from "./support.mjs";

/** Returns a function from the wall clock's milliseconds to the monotonic clock's nanoseconds. */
function clockConversion() {
  // The wall clock is exact only at the moment when it advances. An interruption makes a sample too large.
  const offsets = Array.from({ length: 5 }, () => {
    const before = Date.now();
    let now = before;
    while (now === before) {
      now = Date.now();
    }
    return process.hrtime.bigint() - BigInt(now) * 1_000_000n;
  });
  const offset = offsets.reduce((least, next) => (next < least ? next : least));
  return (millis) => BigInt(millis) * 1_000_000n + offset;
}

/** Passes the load to a function that stores a list of messages, each with a number, a body and perhaps a due time. */
export function publish({ first, count, batch, concurrency, bodyBytes, intervalMillis, dueMillis, spanMillis }, store) {
  const nanosOf = dueMillis > 0 ? clockConversion() : () => process.hrtime.bigint();
  const messageAt = (index) => {
    const number = first + index;
    const due = dueMillis > 0 ? dueMillis + Math.floor((spanMillis * index) / count) : undefined;
    return { number, due, body: `${number} ${nanosOf(due)} `.padEnd(bodyBytes, "x") };
  };
  const start = performance.now();
  return inParallel(concurrency, Math.ceil(count / batch), async (request) => {
    if (intervalMillis > 0) {
      await pause(Math.max(0, start + request * intervalMillis - performance.now()));
    }
    const from = request * batch;
    await store(Array.from({ length: Math.min(batch, count - from) }, (_, i) => messageAt(from + i)));
  });
}
