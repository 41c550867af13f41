// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Lock, LockOpen, RotateCw } from "lucide-react";
import { Fragment, useState, type ReactNode } from "react";
import { useCaller, type Caller } from "../api/caller";
import { useDatabase, type Database } from "../api/database";
import { issuedTokens, secretsQuery, type Secrets } from "../api/secrets";
import { useSession } from "../api/session";
import { plural } from "../lib/format";
import { Button } from "../ui/Button";
import { CopyField, MASK } from "../ui/copy";
import { Badge, Card } from "../ui/layout";
import { messageOf, Notice, QueryView } from "../ui/states";
import "./connect.css";
import { loginsOf, ownLogin, render, type Addresses, type Login } from "./logins";
import { usePrivateCa } from "./privateCa";
import { RotateDialog } from "./RotateDialog";
import { SnippetCard } from "./SnippetCard";
import { urlWithToken } from "./snippets";

function whyNoTokens(caller: Caller, database: Database): string {
  if (!caller.canReadData) {
    return "Only operators with the role admin see tokens.";
  }
  if (database.configured) {
    return "This database’s tokens are in the nodes’ configuration files. The demo prints them when it starts. A database that you create shows its tokens here.";
  }
  const remedy = caller.canManage ? "If you have lost them, rotate them." : "Ask the database’s owner for one.";
  return `This node cannot show the tokens again: that needs the management.token-key that issued them. ${remedy}`;
}

const READ_ONLY_TOPICS = {
  none: "It reads no topics or change feeds.",
  ordinary: "It lists and reads topics, but no change feeds.",
  all: "It lists and reads all topics, including change feeds, which show the names of keys.",
};

function TokenRights(): ReactNode {
  const topics = useDatabase().read_only_topics;
  return (
    <p className="field-hint">
      Unless ACL rules say otherwise, the standard token reads and writes all keys, topics and the queue.{" "}
      {topics === undefined
        ? "A read-only token reads all keys and ordinary topics, and can find the names of keys: keep it secret. " +
          "It reads change feeds once its user has the ACL rule +scan."
        : `The read-only token reads any key whose name it knows, but cannot list keys. ${READ_ONLY_TOPICS[topics]} ` +
          "The owner can change its right to topics under Settings, Access."}{" "}
      The read-only token cannot read the queue, unless its user has the ACL rule +queue.info.
    </p>
  );
}

function Endpoints({ addresses, login }: { addresses: Addresses; login: Login }): ReactNode {
  const allowed = useDatabase().allowed_ip_ranges;
  const url = render(urlWithToken, addresses, login);
  const hasTls = addresses.redisUrl.startsWith("rediss:");
  return (
    <Card
      title="Endpoints"
      actions={
        <Badge tone={hasTls ? "success" : "neutral"} icon={hasTls ? Lock : LockOpen}>
          {hasTls ? "TLS" : "No TLS"}
        </Badge>
      }
    >
      <div className="connect-host">
        <CopyField label="Host" value={addresses.host} />
        <CopyField label="Port" value={String(addresses.port)} />
      </div>
      <CopyField label="Redis URL" value={url.code} masked={url.masked === url.code ? undefined : url.masked} />
      <CopyField label="REST URL" value={addresses.restUrl} />
      {allowed.length > 0 && (
        <Notice>
          The allow-list has {plural(allowed.length, "entry", "entries")}. A client from any other address is told that
          its token is wrong.
        </Notice>
      )}
    </Card>
  );
}

function SecretFields({ logins, userTokens }: { logins: Login[]; userTokens: Secrets["user_tokens"] }): ReactNode {
  const isSigned = useDatabase().requires_signature;
  return (
    <>
      {logins.map(({ label, token, signingKeyId, signingKey }) => (
        <Fragment key={label}>
          {token && <CopyField label={`${label} token`} value={token} masked={MASK} />}
          {isSigned && signingKeyId && signingKey && (
            <>
              <CopyField label={`${label} signing key id`} value={signingKeyId} />
              <CopyField label={`${label} signing key`} value={signingKey} masked={MASK} />
            </>
          )}
        </Fragment>
      ))}
      {Object.entries(userTokens ?? {}).map(([user, token]) => (
        <CopyField key={user} label={`Token of ${user}`} value={token} masked={MASK} />
      ))}
    </>
  );
}

export default function ConnectView(): ReactNode {
  const caller = useCaller();
  const database = useDatabase();
  const { database_id: id, endpoint: host, port, redis_url: redisUrl, rest_url: restUrl } = database;
  const addresses = { host, port, redisUrl, restUrl, hasPrivateCa: usePrivateCa() !== undefined };
  const ownToken = useSession().token;
  const isOwnToken = caller.database_id !== undefined;
  const query = useQuery({ ...secretsQuery(id), enabled: !isOwnToken });
  const [issued, setIssued] = useState(issuedTokens(id).read);
  const [doubt, setDoubt] = useState<string>();
  const [isRotating, setRotating] = useState(false);

  // What the node shows is newer, except that an unconfirmed rotation may not have reached it.
  const kept = query.data?.rest_token === undefined || doubt !== undefined ? issued : undefined;
  const secrets = { ...query.data, ...kept };
  const logins = isOwnToken ? [ownLogin(caller, ownToken)] : loginsOf(secrets);
  const [first = { label: "Standard", isReadOnly: false }, ...others] = logins;
  const fields = <SecretFields logins={logins} userTokens={secrets.user_tokens} />;
  const forget = (): void => {
    issuedTokens(id).write(undefined);
    setIssued(undefined);
  };

  return (
    <div className="connect-layout">
      <div className="stack">
        <Endpoints addresses={addresses} login={first} />
        <Card
          title="Tokens"
          description="A token is both the Redis password and the bearer token for REST."
          actions={
            caller.canManage &&
            !database.configured && (
              <Button size="sm" icon={RotateCw} onPress={() => setRotating(true)}>
                Rotate tokens
              </Button>
            )
          }
        >
          {doubt !== undefined && (
            <Notice tone="warning">
              The rotation is not confirmed. {messageOf(doubt)} These are the new tokens. If the rotation is lost, the
              old ones work instead, so keep both until you have rotated again.
            </Notice>
          )}
          {kept && doubt === undefined && !query.isPending && (
            <Notice tone="warning">
              <div className="field">
                <p>
                  <strong>Save these tokens now.</strong> This node cannot show them again. They stay in this tab until
                  you close it or sign out, and work until anyone rotates them.
                </p>
                <div>
                  <Button size="sm" onPress={forget}>
                    I have saved them
                  </Button>
                </div>
              </div>
            </Notice>
          )}
          {isOwnToken || kept ? (
            fields
          ) : (
            <QueryView query={query} what="the tokens">
              {() => (
                <>
                  {first.token === undefined && (
                    <Notice>{whyNoTokens(caller, database)} Replace YOUR_TOKEN in the snippets.</Notice>
                  )}
                  {fields}
                </>
              )}
            </QueryView>
          )}
          <TokenRights />
          {isOwnToken && <p className="field-hint">You signed in with this token. Only the owner can rotate it.</p>}
          {!isOwnToken && first.isReadOnly && (
            <p className="field-hint">Your key is read-only, so it shows only the read-only token.</p>
          )}
        </Card>
      </div>
      {(isOwnToken || kept || !query.isPending) && <SnippetCard addresses={addresses} logins={[first, ...others]} />}
      {isRotating && (
        <RotateDialog
          onClose={() => setRotating(false)}
          onRotated={(rotation) => {
            setIssued(issuedTokens(id).read());
            setDoubt(rotation.doubt);
          }}
        />
      )}
    </div>
  );
}
