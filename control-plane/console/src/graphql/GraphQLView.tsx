// SPDX-License-Identifier: Apache-2.0
import { useMutation } from "@tanstack/react-query";
import { Braces, Play, Square } from "lucide-react";
import { lazy, Suspense, useState, type KeyboardEvent, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { Button } from "../ui/Button";
import { TextField } from "../ui/fields";
import { Card } from "../ui/layout";
import { ChangeError, EmptyState, Loading } from "../ui/states";
import { sessionValue } from "../lib/sessionValue";
import { execute } from "./client";
import { bodyOf, isSubscription, variablesError } from "./documents";
import { FieldList } from "./FieldList";
import { ResultView, SubscriptionView } from "./results";
import "./graphql.css";

const QueryEditor = lazy(() => import("./QueryEditor"));

interface Draft {
  query: string;
  variables: string;
}

const EXAMPLE: Draft = {
  query: `{
  city: redisGet(key: "city")
  user: redisHGetAll(key: "user:1") { field value }
}`,
  variables: "",
};

function QueryPage({ databaseId }: { databaseId: string }): ReactNode {
  const stored = sessionValue<Draft>(`graphql.${databaseId}`);
  const [draft, setDraft] = useState(() => stored.read() ?? EXAMPLE);
  const [subscription, setSubscription] = useState<Uint8Array>();
  const run = useMutation({ mutationFn: (body: Uint8Array) => execute(databaseId, body) });
  const [choices, setChoices] = useState(0);
  const invalidVariables = variablesError(draft.variables);

  const edit = (change: Partial<Draft>): void => {
    const next = { ...draft, ...change };
    setDraft(next);
    stored.writeIfRoom(next);
  };
  const start = (): void => {
    if (invalidVariables !== undefined || run.isPending || subscription) {
      return;
    }
    const body = bodyOf(draft.query, draft.variables);
    if (isSubscription(draft.query)) {
      run.reset();
      setSubscription(body);
    } else {
      run.mutate(body);
    }
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      start();
    }
  };

  const action = subscription ? (
    <Button icon={Square} onPress={() => setSubscription(undefined)}>
      Stop
    </Button>
  ) : (
    <Button
      variant="primary"
      icon={Play}
      isPending={run.isPending}
      isDisabled={invalidVariables !== undefined}
      onPress={start}
    >
      Run
    </Button>
  );
  return (
    <div className="stack">
      <div className="grid graphql-panes">
        <Card title="Request" actions={action}>
          <div className="stack" onKeyDownCapture={onKeyDown}>
            <Suspense fallback={<Loading label="Loading the editor" />}>
              <QueryEditor
                key={choices}
                value={draft.query}
                startsFocused={choices > 0}
                onChange={(query) => edit({ query })}
              />
            </Suspense>
            <TextField
              label="Variables"
              isMono
              rows={2}
              placeholder="{}"
              error={invalidVariables}
              value={draft.variables}
              onChange={(variables) => edit({ variables })}
            />
          </div>
        </Card>
        <Card title="Response">
          {subscription && <SubscriptionView body={subscription} />}
          {!subscription && run.isIdle && (
            <EmptyState icon={Braces} title="No response yet">
              Choose Run, or press Ctrl+Enter in the editor.
            </EmptyState>
          )}
          {run.isPending && <Loading label="Running" />}
          <ChangeError error={run.error} />
          {run.data && <ResultView result={run.data} />}
        </Card>
      </div>
      <FieldList
        onChoose={(query) => {
          edit({ query });
          setChoices(choices + 1);
        }}
      />
    </div>
  );
}

export default function GraphQLView(): ReactNode {
  const id = useDatabase().database_id;
  return <QueryPage key={id} databaseId={id} />;
}
