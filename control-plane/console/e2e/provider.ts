// SPDX-License-Identifier: Apache-2.0
// A real OpenID provider on loopback, whose sign-in page asks only for a name.
import { generateKeyPairSync, sign, type KeyObject } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Page } from "@playwright/test";
import Provider from "oidc-provider";

const FORM = `<!doctype html><title>Provider</title><form><input name="login" aria-label="Login"></form>`;

export const newKey = () => generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;

function resigned(token: string, claims: object, key: KeyObject) {
  const [header, payload = ""] = token.split(".");
  const changed = JSON.stringify({ ...JSON.parse(Buffer.from(payload, "base64url").toString()), ...claims });
  const signed = `${header}.${Buffer.from(changed).toString("base64url")}`;
  return `${signed}.${sign("sha256", Buffer.from(signed), key).toString("base64url")}`;
}

/** @param people the claims of each subject, which a test may change */
export async function startProvider(redirectUris: string[], people: Record<string, object>) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const key = newKey();
  const provider = new Provider(issuer, {
    clients: [{ client_id: "meridian", client_secret: "a-secret:+/%", redirect_uris: redirectUris }],
    jwks: { keys: [key.export({ format: "jwk" })] },
    cookies: { keys: ["for-tests"] },
    claims: { email: ["email", "email_verified"], groups: ["groups"] },
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...people[sub] }) }),
    async loadExistingGrant({ oidc }) {
      const grant = new oidc.provider.Grant({ clientId: "meridian", accountId: oidc.session?.accountId });
      grant.addOIDCScope("openid email groups");
      await grant.save();
      return grant;
    },
  });
  /** What the next ID tokens get wrong. */
  const faults: { claims?: object; key?: KeyObject; isDown?: boolean } = {};
  provider.use(async (context, next) => {
    await next();
    const body = context.body as { id_token?: string } | undefined;
    if (body?.id_token && (faults.claims ?? faults.key)) {
      body.id_token = resigned(body.id_token, faults.claims ?? {}, faults.key ?? key);
    }
  });
  const serve = provider.callback();
  server.on("request", (request, response) => {
    const url = new URL(request.url ?? "", issuer);
    const accountId = url.searchParams.get("login");
    if (faults.isDown) {
      request.socket.destroy();
    } else if (!url.pathname.startsWith("/interaction/")) {
      void serve(request, response);
    } else if (accountId) {
      void provider.interactionFinished(request, response, { login: { accountId } });
    } else {
      response.setHeader("Content-Type", "text/html").end(FORM);
    }
  });
  return {
    faults,
    settings: {
      issuer,
      name: "Example",
      "client-id": "meridian",
      "client-secret": "a-secret:+/%",
      scopes: "openid, email, groups",
    },
    stop: () => server.close().closeAllConnections(),
  };
}

/** Goes from the console's sign-in page through the provider. */
export async function signIn(page: Page, origin: string, login: string) {
  await page.context().clearCookies();
  await page.goto(`${origin}/console/favicon.svg`);
  await page.evaluate(() => sessionStorage.clear());
  await page.goto(`${origin}/console/`);
  await page.getByRole("button", { name: /^Continue with / }).click();
  await page.getByLabel("Login").fill(login);
  await page.keyboard.press("Enter");
  await page.waitForURL((url) => url.origin === origin && url.search === "");
  await page.getByRole("heading", { level: 1 }).waitFor();
  return page.evaluate(() => sessionStorage.getItem("meridian.token") ?? "");
}
