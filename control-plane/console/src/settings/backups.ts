// SPDX-License-Identifier: Apache-2.0
import { queryOptions } from "@tanstack/react-query";
import { api, ApiError, type RequestOptions } from "../api/http";
import { messageOf } from "../ui/states";

export type JobState = "pending" | "completed" | "failed";

export interface Backup {
  backup_id: string;
  name: string;
  creation_time: number;
  state: JobState;
  backup_size: number;
  keys: number;
  daily_backup: "true" | "false";
  error?: string;
  /** The records that it lacks. */
  warning?: string;
}

export interface Restore {
  backup_id: string;
  creation_time: number;
  state: JobState;
  /** Why it has failed, or why a pending one makes no progress. */
  error?: string;
}

const REFRESH_MILLIS = 5000;
const PENDING_REFRESH_MILLIS = 1000;

const pathOf = (verb: string, ...ids: string[]): string => `/redis/${verb}/${ids.map(encodeURIComponent).join("/")}`;

async function lastRestore(id: string, signal: AbortSignal): Promise<Restore | undefined> {
  try {
    return await api<Restore>(pathOf("restore-backup", id), { signal });
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) {
      return undefined;
    }
    throw error;
  }
}

/** The backups and the last restore. Polls faster while one of them is pending. */
export function backupsQuery(id: string) {
  return queryOptions({
    queryKey: ["database", id, "backups"],
    queryFn: async ({ signal }) => {
      const [backups, restore] = await Promise.all([
        api<Backup[]>(pathOf("list-backup", id), { signal }),
        lastRestore(id, signal),
      ]);
      return { backups, restore };
    },
    refetchInterval: ({ state: { data } }) =>
      data && [data.restore, ...data.backups].some((job) => job?.state === "pending")
        ? PENDING_REFRESH_MILLIS
        : REFRESH_MILLIS,
  });
}

async function post(path: string, options: RequestOptions = {}): Promise<void> {
  try {
    await api(path, { method: "POST", ...options });
  } catch (error) {
    if (error instanceof ApiError && error.message.includes("no backup storage is configured")) {
      const remedy = "Only an operator can do that, and the nodes then need a rolling restart.";
      throw new ApiError(error.status, `${messageOf(error)} ${remedy}`);
    }
    throw error;
  }
}

/** Returns once the job is accepted. Repeating it with the same key starts no second one. */
function startJob(path: string, body: object, key: string): Promise<void> {
  return post(path, { body, query: { wait: 0 }, headers: { "Idempotency-Key": key } });
}

export const createBackup = (id: string, name: string, key: string): Promise<void> =>
  startJob(pathOf("create-backup", id), { name }, key);

export const restoreBackup = (id: string, backup: Backup, key: string): Promise<void> =>
  startJob(pathOf("restore-backup", id), { backup_id: backup.backup_id }, key);

export const deleteBackup = (id: string, backup: Backup): Promise<unknown> =>
  api(pathOf("delete-backup", id, backup.backup_id), { method: "DELETE" });

export const setDailyBackup = (id: string, isEnabled: boolean): Promise<void> =>
  post(pathOf(isEnabled ? "enable-dailybackup" : "disable-dailybackup", id));
