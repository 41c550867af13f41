// SPDX-License-Identifier: Apache-2.0
import type { Caller } from "../api/caller";
import type { Secrets } from "../api/secrets";
import { MASK } from "../ui/copy";
import type { Target } from "./snippets";

/** One way to log in to a database. Whatever the caller may not see is absent. */
export interface Login {
  label: string;
  isReadOnly: boolean;
  user?: string;
  token?: string;
  signingKeyId?: string;
  signingKey?: string;
}

/** The logins of which the node has shown a secret. */
export function loginsOf(secrets: Secrets): Login[] {
  return [
    {
      label: "Standard",
      isReadOnly: false,
      token: secrets.rest_token,
      signingKeyId: secrets.signing_key_id,
      signingKey: secrets.signing_key,
    },
    {
      label: "Read-only",
      isReadOnly: true,
      token: secrets.read_only_rest_token,
      signingKeyId: secrets.read_only_signing_key_id,
      signingKey: secrets.read_only_signing_key,
    },
  ].filter(({ token, signingKey }) => (token ?? signingKey) !== undefined);
}

/** The login of a caller who signed in with the database's token. */
export function ownLogin(caller: Caller, token = ""): Login {
  // An issued token selects its user. One from a configuration file needs the user's name.
  const isIssued = /^(mdb|mrt)_/.test(token);
  return { label: "Your", isReadOnly: caller.read_only, user: isIssued ? undefined : caller.name, token };
}

/** Needs no escaping in any snippet, unlike the mask that replaces it. */
const STAND_IN = "MaskedSecret0";

export type Addresses = Pick<Target, "host" | "port" | "redisUrl" | "restUrl" | "hasPrivateCa">;

/** Renders text twice: with a login's secrets, and with masks. A missing secret becomes a placeholder in both. */
export function render(
  text: (target: Target) => string,
  addresses: Addresses,
  login: Login,
  isSigned = false,
): { code: string; masked: string } {
  const withSecrets = (token = "YOUR_TOKEN", key = "YOUR_SIGNING_KEY"): string =>
    text({
      ...addresses,
      user: login.user,
      token,
      isReadOnly: login.isReadOnly,
      signing: isSigned ? { keyId: login.signingKeyId ?? "YOUR_KEY_ID", key } : undefined,
    });
  return {
    code: withSecrets(login.token, login.signingKey),
    masked: withSecrets(login.token && STAND_IN, login.signingKey && STAND_IN).replaceAll(STAND_IN, MASK),
  };
}
