// SPDX-License-Identifier: Apache-2.0
const REVOKE_MILLIS = 60_000;

/** Has the browser save a file. */
export function download(name: string, parts: BlobPart[]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), REVOKE_MILLIS);
}
