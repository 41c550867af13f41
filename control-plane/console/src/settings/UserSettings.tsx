// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { KeyRound, Lock, Pencil, Plus, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { useRedis } from "../api/redis";
import { formatCount } from "../lib/format";
import { Button, IconButton } from "../ui/Button";
import { ConfirmDialog } from "../ui/dialogs";
import { FilterField } from "../ui/FilterField";
import { Badge, Card, Table } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { useLockReason } from "./lock";
import { isLossy, type User } from "./rules";
import { CreateUserDialog, CredentialsDialog, EditUserDialog, newPassword } from "./UserDialogs";
import { deleteUser, listUsers, replacePassword, type Credentials } from "./users";

const USERS_SHOWN = 50;
const RULES_SHOWN = 300;

/** The users of the tokens under Connect. The console's own commands depend on them, so it does not change them. */
const BUILT_IN = new Map([
  ["default", "Standard token"],
  ["default_ro", "Read-only token"],
  ["queue_ro", "Read-only queue token"],
]);

const ACTIONS = [
  { action: "edit", icon: Pencil, label: "Edit" },
  { action: "password", icon: KeyRound, label: "Replace the credentials of" },
  { action: "delete", icon: Trash2, label: "Delete" },
] as const;

type Action = (typeof ACTIONS)[number]["action"];

function UserTable(props: { users: User[]; onAction?: (action: Action, user: User) => void }): ReactNode {
  const { users, onAction } = props;
  const [search, setSearch] = useState("");
  const matches = users.filter(({ name }) => name.toLowerCase().includes(search.toLowerCase()));
  return (
    <>
      {(users.length > USERS_SHOWN || search !== "") && (
        <div className="card-body">
          <FilterField
            label="Search users"
            hint={`Showing ${formatCount(Math.min(matches.length, USERS_SHOWN))} of ${formatCount(users.length)}`}
            value={search}
            onChange={setSearch}
          />
        </div>
      )}
      <Table label="Users">
        <thead>
          <tr>
            <th>Name and rules</th>
            {onAction && (
              <th>
                <span className="visually-hidden">Actions</span>
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {matches.slice(0, USERS_SHOWN).map((user) => (
            <tr key={user.name}>
              <th scope="row">
                <div className="row">
                  <bdi className="wrap">{user.name}</bdi>
                  {BUILT_IN.has(user.name) && <Badge tone="accent">{BUILT_IN.get(user.name)}</Badge>}
                  {!user.isEnabled && <Badge tone="warning">Disabled</Badge>}
                </div>
                <code className="muted wrap settings-rules">
                  {(user.rules.length > RULES_SHOWN ? `${user.rules.slice(0, RULES_SHOWN)}…` : user.rules)
                    .split(/( )/)
                    .map((part, i) => (part === " " ? part : <span key={i}>{part}</span>))}
                </code>
              </th>
              {onAction && (
                <td className="number">
                  {isLossy(user.name) && <span className="muted small">Binary name: use the CLI</span>}
                  {!BUILT_IN.has(user.name) &&
                    !isLossy(user.name) &&
                    ACTIONS.map(({ action, icon, label }) => (
                      <IconButton
                        key={action}
                        icon={icon}
                        label={`${label} ${user.name}`}
                        onPress={() => onAction(action, user)}
                      />
                    ))}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </Table>
    </>
  );
}

function Users(): ReactNode {
  const redis = useRedis();
  const canChange = useLockReason() === undefined;
  const query = useQuery({
    queryKey: ["database", useDatabase().database_id, "users"],
    queryFn: ({ signal }) => listUsers(redis, signal),
  });
  const [dialog, setDialog] = useState<{ action: "create" } | { action: Action; user: User }>();
  const [credentials, setCredentials] = useState<Credentials>();
  // Also after a cancellation, because a change that reported an error may have been applied.
  const close = (): void => {
    setDialog(undefined);
    void query.refetch();
  };
  return (
    <>
      <Card
        title="Users"
        description="Give each application its own credentials, with only the commands and keys that it needs."
        isFlush
        actions={
          canChange && (
            <Button variant="primary" icon={Plus} onPress={() => setDialog({ action: "create" })}>
              Create user
            </Button>
          )
        }
      >
        <QueryView query={query} what="the users">
          {(users) => (
            <UserTable users={users} onAction={canChange ? (action, user) => setDialog({ action, user }) : undefined} />
          )}
        </QueryView>
      </Card>
      {dialog?.action === "create" && <CreateUserDialog onCreated={setCredentials} onClose={close} />}
      {dialog?.action === "edit" && <EditUserDialog user={dialog.user} onClose={close} />}
      {dialog?.action === "password" && (
        <ConfirmDialog
          title={`Replace the credentials of ${dialog.user.name}?`}
          submitLabel="Replace"
          onSubmit={() => replacePassword(redis, dialog.user.name, newPassword()).then(setCredentials)}
          onClose={close}
        >
          <p>Its passwords and tokens no longer log in. You get new ones, which are shown once.</p>
        </ConfirmDialog>
      )}
      {dialog?.action === "delete" && (
        <ConfirmDialog
          title={`Delete the user ${dialog.user.name}?`}
          submitLabel="Delete"
          onSubmit={() => deleteUser(redis, dialog.user.name)}
          onClose={close}
        >
          <p>Its credentials stop working, and its clients are disconnected. No key is deleted.</p>
        </ConfirmDialog>
      )}
      {credentials && dialog === undefined && (
        <CredentialsDialog user={credentials} onClose={() => setCredentials(undefined)} />
      )}
    </>
  );
}

export function UserSettings(): ReactNode {
  return useCaller().canWriteData ? (
    <Users />
  ) : (
    <Card isFlush>
      <EmptyState icon={Lock} title="Users are hidden">
        Listing them is an administrative command, which your key or token may not run. Sign in with one that may write.
      </EmptyState>
    </Card>
  );
}
