// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { Segmented } from "../ui/fields";
import { Card } from "../ui/layout";
import { Notice } from "../ui/states";
import { CodeBlock } from "./CodeBlock";
import { render, type Addresses, type Login } from "./logins";
import { CaNotice } from "./privateCa";
import { CLIENTS, dotEnv } from "./snippets";

const INSTALL_COMMAND = /((?:npm|pip) install [\w@/-]+)/;

interface SnippetCardProps {
  addresses: Addresses;
  logins: readonly [Login, ...Login[]];
}

export function SnippetCard({ addresses, logins }: SnippetCardProps): ReactNode {
  const isSigned = useDatabase().requires_signature;
  const [clientName, setClientName] = useState<string>();
  const [loginLabel, setLoginLabel] = useState<string>();
  const client = CLIENTS.find(({ name }) => name === clientName) ?? CLIENTS[0];
  const login = logins.find(({ label }) => label === loginLabel) ?? logins[0];
  return (
    <Card
      title="Connect a client"
      description="Any Redis client works, and so does any Upstash SDK."
      actions={
        logins.length > 1 && (
          <Segmented
            label="Token in the snippets"
            options={logins.map(({ label }) => ({ value: label, label }))}
            value={login.label}
            onChange={setLoginLabel}
          />
        )
      }
    >
      <Segmented
        label="Client"
        options={CLIENTS.map(({ name }) => ({ value: name, label: name }))}
        value={client.name}
        onChange={setClientName}
      />
      <CaNotice />
      {isSigned && client.usesRest && (
        <Notice>
          This database accepts only signed REST requests, so the snippet uses a signing key in place of the token.
          {login.signingKey === undefined && (
            <>
              {" "}
              Get yours with <code>ACL SIGNINGKEY user password</code> from a Redis client.
            </>
          )}
        </Notice>
      )}
      <div className="field">
        <CodeBlock title={client.place} what="the snippet" {...render(client.code, addresses, login, isSigned)} />
        <p className="field-hint">
          {client.usage.split(INSTALL_COMMAND).map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>))}
        </p>
      </div>
      <div className="field">
        <CodeBlock title=".env" what="the .env file" {...render(dotEnv, addresses, login)} />
        <p className="field-hint">
          {isSigned
            ? "REST requests need a signing key too. Keep this file out of version control."
            : "Redis.fromEnv() of Upstash’s SDK reads these. Keep this file out of version control."}
        </p>
      </div>
    </Card>
  );
}
