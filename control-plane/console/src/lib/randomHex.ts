// SPDX-License-Identifier: Apache-2.0
/** Unguessable text, for passwords and idempotency keys. Unlike `crypto.randomUUID`, it also works without HTTPS. */
export function randomHex(bytes = 16): string {
  const random = crypto.getRandomValues(new Uint8Array(bytes));
  return Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
