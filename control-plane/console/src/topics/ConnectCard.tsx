// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { issuedTokens, secretsQuery } from "../api/secrets";
import { useSession } from "../api/session";
import { CodeBlock } from "../connect/CodeBlock";
import "../connect/connect.css";
import { CaNotice, usePrivateCa } from "../connect/privateCa";
import { shellWord } from "../connect/snippets";
import { MASK } from "../ui/copy";
import { Segmented } from "../ui/fields";
import { Card } from "../ui/layout";
import { Loading, messageOf, Notice } from "../ui/states";
import { dotEnv, REST_SNIPPET, SNIPPETS, type Target } from "./snippets";

/** The `.env` file, and a snippet for each client that produces to a topic and consumes it. */
export function ConnectCard({ title, topic }: { title: string; topic: string }): ReactNode {
  const database = useDatabase();
  const caller = useCaller();
  const ownToken = useSession().token;
  const isOwnToken = caller.database_id !== undefined;
  const secrets = useQuery({ ...secretsQuery(database.database_id), enabled: !isOwnToken });
  const [name, setName] = useState<string>();

  const field = caller.read_only ? "read_only_rest_token" : "rest_token";
  const token = isOwnToken ? ownToken : (secrets.data?.[field] ?? issuedTokens(database.database_id).read()?.[field]);
  const keysUser = caller.read_only ? "default_ro" : "default";
  const user = `${database.name}/${isOwnToken ? caller.name : keysUser}`;
  const target: Target = {
    bootstrap: database.kafka_endpoints.length > 0 ? database.kafka_endpoints.join(",") : undefined,
    hasTls: database.kafka_tls,
    hasPrivateCa: usePrivateCa() !== undefined,
    restUrl: database.rest_url,
    topic,
    isReadOnly: caller.read_only,
  };
  const snippets = SNIPPETS.filter(({ needsBroker }) => !needsBroker || target.bootstrap !== undefined);
  const snippet = snippets.find((each) => each.name === name) ?? snippets[0] ?? REST_SNIPPET;
  const code = snippet.code(target);
  return (
    <Card title={title} description="Any Kafka client works, and so does Upstash’s SDK for edge functions.">
      {target.bootstrap === undefined && (
        <Notice>
          This node knows no Kafka port, so only the REST API is shown. An operator can open one with the setting
          listen.kafka.
        </Notice>
      )}
      {database.requires_signature && !snippet.needsBroker && (
        <Notice tone="warning">This database accepts only signed REST requests, which this SDK does not send.</Notice>
      )}
      {secrets.error && <Notice tone="warning">Cannot load the password. {messageOf(secrets.error)}</Notice>}
      {secrets.isLoading ? (
        <Loading label="Loading the password" />
      ) : (
        <div className="field">
          <CodeBlock
            title=".env"
            what="the .env file"
            code={dotEnv(target, user, shellWord(token ?? "YOUR_TOKEN"))}
            masked={dotEnv(target, user, token === undefined ? "YOUR_TOKEN" : MASK)}
          />
          <p className="field-hint">
            {token === undefined && "Replace YOUR_TOKEN with that user’s token. "}
            The user name and password are also those for SASL. Keep this file out of version control.
          </p>
        </div>
      )}
      <Segmented
        label="Client"
        options={snippets.map((each) => ({ value: each.name, label: each.name }))}
        value={snippet.name}
        onChange={setName}
      />
      <CaNotice />
      <CodeBlock title={snippet.place} what="the snippet" code={code} masked={code} />
    </Card>
  );
}
