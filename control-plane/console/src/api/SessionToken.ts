// SPDX-License-Identifier: Apache-2.0
/** What a request is sent with. */
export interface Known {
  token?: string;
  /** Whether the token may miss a write, because two requests overlapped. A linearizable read sees both. */
  isPartial?: boolean;
}

/** One database's session token. Tokens are opaque, so those of overlapping requests cannot be compared or merged. */
export class SessionToken {
  known: Known = {};

  /** After a request that may have written. A slow one never replaces the token of another that ended meanwhile. */
  wrote(sent: Known, token: string): void {
    this.known = sent === this.known ? { ...sent, token } : { ...this.known, isPartial: true };
  }

  /** After a linearizable read, whose token covers every write that ended before it was sent. */
  caughtUp(sent: Known, token: string): void {
    if (sent === this.known && sent.isPartial) {
      this.known = { token };
    }
  }
}
