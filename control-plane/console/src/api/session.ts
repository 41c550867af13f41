// SPDX-License-Identifier: Apache-2.0
import { useSyncExternalStore } from "react";

/** The credential lives in `sessionStorage` and is sent as a header, so other sites cannot cause requests with it. */
export interface Session {
  token?: string;
  /** Why the last session ended, unless the user signed out. */
  endedBecause?: string;
}

const TOKEN_KEY = "meridian.token";

let session: Session = { token: sessionStorage.getItem(TOKEN_KEY) ?? undefined };
const listeners = new Set<() => void>();

function update(next: Session): void {
  session = next;
  // Also removes what views have stored, such as the command history.
  sessionStorage.clear();
  if (next.token !== undefined) {
    sessionStorage.setItem(TOKEN_KEY, next.token);
  }
  listeners.forEach((listener) => listener());
}

export function onSessionChange(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const currentToken = (): string | undefined => session.token;
export const signIn = (token: string): void => update({ token });
export const signOut = (endedBecause?: string): void => update({ endedBecause });

export function useSession(): Session {
  return useSyncExternalStore(onSessionChange, () => session);
}

/** Signs in with a link that ends in `#token=...`, and removes the token from the address and the history. */
export function signInFromLink(): void {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) {
    history.replaceState(null, "", "#/");
    signIn(token);
  }
}

/** The token of a person's session without its scope; undefined for any other credential. */
export function personalToken(token = session.token): string | undefined {
  return /^mas_[\w-]+/.exec(token ?? "")?.[0];
}

/** Makes a person's session act in a team, as `operator`, or with an empty scope for its own account. */
export function switchScope(scope: string): void {
  const token = personalToken();
  if (token !== undefined) {
    signIn(scope === "" ? token : `${token}.${scope}`);
  }
}

/** After a 401. A person who has lost a team or a role may still have a session. */
export function dropToken(): void {
  const personal = personalToken();
  if (personal === undefined) {
    signOut("Your key or token is not accepted any more. It may have been rotated or revoked.");
  } else if (personal === session.token) {
    signOut("Your session has ended. Sign in again.");
  } else {
    signIn(personal);
  }
}
