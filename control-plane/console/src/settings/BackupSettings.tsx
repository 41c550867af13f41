// SPDX-License-Identifier: Apache-2.0
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { Archive, Plus } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { databaseQuery, useDatabase } from "../api/database";
import { formatDateTime, plural } from "../lib/format";
import { randomHex } from "../lib/randomHex";
import { Button } from "../ui/Button";
import { ConfirmDialog, FormDialog } from "../ui/dialogs";
import { TextField } from "../ui/fields";
import { Badge, Card } from "../ui/layout";
import { ChangeError, EmptyState, messageOf, Notice, QueryView } from "../ui/states";
import {
  backupsQuery,
  createBackup,
  deleteBackup,
  restoreBackup,
  setDailyBackup,
  type Backup,
  type Restore,
} from "./backups";
import { BackupTable } from "./BackupTable";
import { useLockReason } from "./lock";
import { Progress } from "./Progress";

/** Returns a function that reloads the backups and the database after a change, whatever its outcome. */
function useReloadAfter(): (change: Promise<unknown>) => Promise<unknown> {
  const client = useQueryClient();
  const id = useDatabase().database_id;
  const keys = [backupsQuery(id).queryKey, databaseQuery(id).queryKey];
  return (change) => change.finally(() => Promise.all(keys.map((queryKey) => client.invalidateQueries({ queryKey }))));
}

function CreateDialog({ onClose }: { onClose: () => void }): ReactNode {
  const id = useDatabase().database_id;
  const reloadAfter = useReloadAfter();
  const [key] = useState(() => randomHex());
  const [name, setName] = useState("");
  return (
    <FormDialog
      title="Create a backup"
      submitLabel="Create"
      onSubmit={() => reloadAfter(createBackup(id, name.trim(), key))}
      onClose={onClose}
    >
      <TextField
        label="Name"
        placeholder="before-the-release"
        hint="It will have every write that was acknowledged before now. Clients are not interrupted."
        value={name}
        onChange={setName}
        isRequired
        autoFocus
      />
    </FormDialog>
  );
}

function RestoreDialog({ backup, onClose }: { backup: Backup; onClose: () => void }): ReactNode {
  const { database_id: id, database_name: name } = useDatabase();
  const reloadAfter = useReloadAfter();
  const [key] = useState(() => randomHex());
  return (
    <ConfirmDialog
      title={`Restore ${backup.name}?`}
      submitLabel="Restore"
      phrase={name}
      onSubmit={() => reloadAfter(restoreBackup(id, backup, key))}
      onClose={onClose}
    >
      <p>
        <strong>All keys and functions are replaced</strong> by the {plural(backup.keys, "key")} of{" "}
        {formatDateTime(backup.creation_time * 1000)}. Later writes are lost. Users and settings stay.
      </p>
      <p>The message queue is replaced too, with its undelivered messages, and starts paused.</p>
      <p>So are all topics, with their records and committed offsets.</p>
      <p className="muted">While the keys are loaded, commands get the error LOADING.</p>
    </ConfirmDialog>
  );
}

function RestoreState({ restore, backups }: { restore: Restore; backups: readonly Backup[] }): ReactNode {
  const name = backups.find(({ backup_id }) => backup_id === restore.backup_id)?.name ?? "a backup";
  const started = formatDateTime(restore.creation_time * 1000);
  const reason = restore.error && messageOf(restore.error);
  switch (restore.state) {
    case "pending":
      return (
        <Progress title={`Restoring ${name}`}>
          Started {started}.{" "}
          {reason
            ? `It makes no progress, and the cluster keeps trying. ${reason} Fix that, or restore another backup.`
            : "The backup is checked first, and then loaded. You can leave this page."}
        </Progress>
      );
    case "completed":
      return (
        <Notice tone="success">
          The last restore, of {name}, has completed. It started {started}.
        </Notice>
      );
    case "failed":
      return (
        <Notice tone="danger">
          The last restore, of {name}, has failed and changed nothing. It started {started}. {reason}
        </Notice>
      );
  }
}

function DailyCard({ canChange }: { canChange: boolean }): ReactNode {
  const { database_id: id, daily_backup_enabled: isEnabled } = useDatabase();
  const reloadAfter = useReloadAfter();
  const toggle = useMutation({ mutationFn: () => reloadAfter(setDailyBackup(id, !isEnabled)) });
  return (
    <Card
      title={
        <>
          Daily backups <Badge tone={isEnabled ? "success" : "neutral"}>{isEnabled ? "On" : "Off"}</Badge>
        </>
      }
      actions={
        canChange && (
          <Button isPending={toggle.isPending} onPress={() => toggle.mutate()}>
            {isEnabled ? "Turn off" : "Turn on"}
          </Button>
        )
      }
    >
      <p className="muted">
        One is made when you turn them on, and then after each midnight UTC. They are kept for the cluster’s retention
        period, 7 days by default. Turning them off deletes none.
      </p>
      <ChangeError error={toggle.error} />
    </Card>
  );
}

function Backups(): ReactNode {
  const client = useQueryClient();
  const id = useDatabase().database_id;
  const canChange = useLockReason() === undefined;
  const query = useQuery(backupsQuery(id));
  const reloadAfter = useReloadAfter();
  const [dialog, setDialog] = useState<{ action: "create" } | { action: "restore" | "delete"; backup: Backup }>();
  const close = (): void => setDialog(undefined);
  const restore = query.data?.restore;
  const restoreState = restore?.state;
  useEffect(() => {
    // The page's header shows whether the database is being restored.
    if (restoreState !== undefined) {
      void client.invalidateQueries({ queryKey: databaseQuery(id).queryKey });
    }
  }, [client, id, restoreState]);

  return (
    <>
      {restore && <RestoreState restore={restore} backups={query.data?.backups ?? []} />}
      <Card
        title="Backups"
        description="Copies of the keys, functions, queue and topics. They are deleted with the database."
        isFlush
        actions={
          canChange && (
            <Button variant="primary" icon={Plus} onPress={() => setDialog({ action: "create" })}>
              Create backup
            </Button>
          )
        }
      >
        <QueryView query={query} what="the backups">
          {({ backups }) =>
            backups.length === 0 ? (
              <EmptyState icon={Archive} title="No backups yet">
                {canChange
                  ? "Create one before a risky change, or turn on daily backups."
                  : "The owner can create one."}
              </EmptyState>
            ) : (
              <BackupTable
                backups={backups}
                // A restore that is stuck can be replaced by another.
                isRestoring={restoreState === "pending" && restore?.error === undefined}
                onAction={canChange ? (action, backup) => setDialog({ action, backup }) : undefined}
              />
            )
          }
        </QueryView>
      </Card>
      <DailyCard canChange={canChange} />
      {dialog?.action === "create" && <CreateDialog onClose={close} />}
      {dialog?.action === "restore" && <RestoreDialog backup={dialog.backup} onClose={close} />}
      {dialog?.action === "delete" && (
        <ConfirmDialog
          title={`Delete the backup ${dialog.backup.name}?`}
          submitLabel="Delete"
          onSubmit={() => reloadAfter(deleteBackup(id, dialog.backup))}
          onClose={close}
        >
          <p>It can no longer be restored. The database’s keys are not affected.</p>
        </ConfirmDialog>
      )}
    </>
  );
}

export function BackupSettings(): ReactNode {
  return useDatabase().configured ? (
    <Card isFlush>
      <EmptyState icon={Archive} title="Backed up with its group">
        A configured database has no backups of its own. Use <code>meridian admin backup</code> for the whole cluster.
      </EmptyState>
    </Card>
  ) : (
    <Backups />
  );
}
