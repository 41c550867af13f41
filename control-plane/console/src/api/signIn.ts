// SPDX-License-Identifier: Apache-2.0
import { sessionValue } from "../lib/sessionValue";
import { api } from "./http";
import { personalToken, signIn, signOut } from "./session";

/** Binds the provider's response to the tab that asked for it. */
const started = sessionValue<{ verifier: string; view: string }>("sign-in");

/** Sends the browser to the identity provider. */
export async function startSignIn(): Promise<void> {
  const body = { redirect_uri: new URL(".", document.baseURI).href };
  const { url, verifier } = await api<{ url: string; verifier: string }>("/sign-in/start", { method: "POST", body });
  started.write({ verifier, view: location.hash });
  location.assign(url);
}

/** If the provider has just sent the browser here, finishes the sign-in, and removes the code from the history. */
export async function finishSignIn(): Promise<void> {
  if (!new URLSearchParams(location.search).has("state")) {
    return;
  }
  const callback = location.origin + location.pathname + location.search;
  const attempt = started.read();
  started.write(undefined);
  history.replaceState(null, "", location.pathname + (attempt?.view ?? ""));
  if (attempt === undefined) {
    throw new Error("this sign-in was not started in this browser tab");
  }
  const body = { callback_url: callback, verifier: attempt.verifier };
  signIn((await api<{ token: string }>("/sign-in/finish", { method: "POST", body })).token);
}

/** Signs out, and ends a person's session at all nodes. */
export async function endSession(): Promise<void> {
  const token = personalToken();
  try {
    if (token !== undefined) {
      await api("/session/current", { method: "DELETE", token });
    }
    signOut();
  } catch {
    signOut("This tab is signed out, but the cluster has not confirmed it. End the session under Account.");
  }
}
