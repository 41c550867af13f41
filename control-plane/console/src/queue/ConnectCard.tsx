// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { RotateCw } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { api } from "../api/http";
import { issuedTokens } from "../api/secrets";
import { useSession } from "../api/session";
import { CodeBlock } from "../connect/CodeBlock";
import "../connect/connect.css";
import { CaNotice, usePrivateCa } from "../connect/privateCa";
import { NODE_WITH_CA, shellWord } from "../connect/snippets";
import { fromText, toBase64 } from "../lib/bytes";
import { MASK } from "../ui/copy";
import { Segmented } from "../ui/fields";
import { Card } from "../ui/layout";
import { Loading, messageOf, Notice } from "../ui/states";
import { ConfirmButton } from "./actions";
import { useQueue, useQueueKey } from "./QueueClient";
import { SNIPPETS } from "./snippets";
import type { SigningKeys } from "./types";

/** In the result of `GET /v2/qstash/user/{id}`. Each is absent if the node cannot or may not show it. */
interface QueueTokens {
  token?: string;
  read_only_token?: string;
}

const REFRESH_MILLIS = 15_000;

/** Gives an issued token QStash's form, which a workflow's webhooks need. */
function wrapped(databaseId: string, token?: string): string | undefined {
  const isIssued = /^(mdb|mrt)_/.test(token ?? "");
  return isIssued ? toBase64(fromText(JSON.stringify({ UserID: databaseId, Password: token }))) : token;
}

/** The token that the caller may see. It is polled, so that nobody copies one that someone else has rotated. */
function useToken(): { token?: string; isPending: boolean } {
  const { database_id: id, configured } = useDatabase();
  const ownToken = useSession().token;
  const isOwnToken = useCaller().database_id !== undefined;
  const { data, isLoading } = useQuery({
    queryKey: [...useQueueKey(), "tokens"],
    queryFn: ({ signal }) => api<QueueTokens>(`/qstash/user/${encodeURIComponent(id)}`, { signal }),
    enabled: !isOwnToken,
    refetchInterval: REFRESH_MILLIS,
    gcTime: 0,
  });
  const known = isOwnToken ? ownToken : issuedTokens(id).read()?.rest_token;
  const token = data?.token ?? data?.read_only_token ?? (configured ? known : wrapped(id, known));
  return { token, isPending: isLoading };
}

function RotateButton({ keys }: { keys: SigningKeys }): ReactNode {
  return (
    <ConfirmButton
      label="Rotate keys"
      icon={RotateCw}
      question="Rotate the signing keys?"
      // Naming the key keeps a request that the browser repeats from also retiring the next one.
      change={(queue) => queue.post("/keys/rotate", { retire: keys.current }).then(() => "Rotated the signing keys")}
    >
      The next key signs deliveries from now on, and a new one takes its place. Receivers that have both keys keep
      working. Give them the new keys before you rotate again.
    </ConfirmButton>
  );
}

export function ConnectCard(): ReactNode {
  const { database_id: id, configured, rest_url: url, requires_signature: isSigned } = useDatabase();
  const { canWriteData } = useCaller();
  const queue = useQueue();
  const { token, isPending } = useToken();
  const keys = useQuery({
    queryKey: [...useQueueKey(), "keys"],
    queryFn: ({ signal }) => queue.get<SigningKeys>("/keys", {}, signal),
    enabled: canWriteData,
    gcTime: 0,
  });
  const [name, setName] = useState(SNIPPETS[0].name);
  const snippet = SNIPPETS.find((each) => each.name === name) ?? SNIPPETS[0];
  const code =
    usePrivateCa() === undefined
      ? snippet.code
      : `// Run it with: ${NODE_WITH_CA} --env-file=.env FILE\n${snippet.code}`;
  const dotEnv = (show: (secret: string) => string): string =>
    [
      `QSTASH_URL=${shellWord(url)}`,
      `QSTASH_TOKEN=${token === undefined ? "YOUR_TOKEN" : show(token)}`,
      ...(keys.data
        ? [`QSTASH_CURRENT_SIGNING_KEY=${show(keys.data.current)}`, `QSTASH_NEXT_SIGNING_KEY=${show(keys.data.next)}`]
        : []),
    ].join("\n");
  return (
    <Card
      title="Connect"
      description="QStash’s and Upstash Workflow’s SDKs work unchanged."
      actions={keys.data && <RotateButton keys={keys.data} />}
    >
      {isSigned && (
        <Notice tone="warning">
          This database accepts only signed REST requests, which these SDKs do not send. Publish with the command
          QUEUE.PUBLISH.
        </Notice>
      )}
      {keys.error && <Notice tone="warning">Cannot load the signing keys. {messageOf(keys.error)}</Notice>}
      {isPending || keys.isLoading ? (
        <Loading label="Loading the secrets" />
      ) : (
        <div className="field">
          <CodeBlock title=".env" what="the .env file" code={dotEnv(shellWord)} masked={dotEnv(() => MASK)} />
          <p className="field-hint">
            {token === undefined &&
              `Replace YOUR_TOKEN with a token of this database. A workflow’s webhooks need it as base64 of {"UserID":"${configured ? "NAME" : id}","Password":"YOUR_TOKEN"}${configured ? ", where NAME is the database’s name or its queue.user-id" : ""}. `}
            {canWriteData
              ? "Receivers verify deliveries with the signing keys."
              : "A read-only token cannot publish, and does not see the signing keys."}
          </p>
        </div>
      )}
      <Segmented
        label="Snippet"
        options={SNIPPETS.map((each) => ({ value: each.name, label: each.name }))}
        value={name}
        onChange={setName}
      />
      <CaNotice />
      <CodeBlock title={snippet.place} what="the snippet" code={code} masked={code} />
    </Card>
  );
}
