// SPDX-License-Identifier: Apache-2.0
import { useMutation, useQuery } from "@tanstack/react-query";
import { LogIn } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Form } from "react-aria-components";
import { api, ApiError } from "../api/http";
import { signIn } from "../api/session";
import { startSignIn } from "../api/signIn";
import { useTitle } from "../lib/useTitle";
import { Button } from "../ui/Button";
import { TextField } from "../ui/fields";
import { messageOf, Notice } from "../ui/states";
import { Logo } from "./Logo";

const REFUSED =
  "This key or token is not accepted. Check that it is complete. A database's token also fails from an address " +
  "outside its allow-list.";

async function verify(token: string): Promise<string> {
  // Anything else cannot be sent in a header.
  if (!/^[ -~]+$/.test(token)) {
    throw new Error(REFUSED);
  }
  await api("/account", { token });
  return token;
}

export function SignIn({ endedBecause }: { endedBecause?: string }): ReactNode {
  useTitle("Sign in");
  const [token, setToken] = useState("");
  const attempt = useMutation({ mutationFn: verify, onSuccess: (verified) => signIn(verified) });
  const { error } = attempt;
  const provider = useQuery({ queryKey: ["sign-in"], queryFn: () => api<{ provider?: string }>("/sign-in") }).data
    ?.provider;
  const redirect = useMutation({ mutationFn: startSignIn });
  return (
    <main className="centered">
      <Logo />
      <Form
        className="card sign-in stack"
        onSubmit={(event) => {
          event.preventDefault();
          attempt.mutate(token.trim());
        }}
      >
        <h1>Sign in</h1>
        {endedBecause && attempt.isIdle && <Notice tone="warning">{endedBecause}</Notice>}
        {provider !== undefined && (
          <>
            <Button
              variant="primary"
              icon={LogIn}
              autoFocus={token === ""}
              isPending={redirect.isPending}
              onPress={() => redirect.mutate()}
            >
              Continue with {provider}
            </Button>
            {redirect.error && <Notice tone="danger">{messageOf(redirect.error)}</Notice>}
            <p className="muted small">Or use a key or a token:</p>
          </>
        )}
        <TextField
          label="API key or token"
          hint="It stays in this tab, and is forgotten when you close it."
          type="password"
          autoComplete="current-password"
          value={token}
          onChange={setToken}
          isRequired
          autoFocus
        />
        {error && (
          <Notice tone="danger">
            {error instanceof ApiError && error.status === 401 ? REFUSED : messageOf(error)}
          </Notice>
        )}
        <Button type="submit" variant={provider === undefined ? "primary" : "secondary"} isPending={attempt.isPending}>
          Sign in
        </Button>
        <dl className="sign-in-kinds small">
          <dt>API key</dt>
          <dd>The databases of your account or team</dd>
          <dt>Database token</dt>
          <dd>That database only</dd>
          <dt>Operator token</dt>
          <dd>The cluster and all databases</dd>
        </dl>
        {provider === undefined && (
          <p className="muted small">
            The demo prints its key when it starts. In a real cluster, ask its operator; see the{" "}
            <a href="manual/docs/guides/console.html" target="_blank" rel="noreferrer">
              manual
            </a>
            .
          </p>
        )}
      </Form>
    </main>
  );
}
