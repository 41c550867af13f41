// SPDX-License-Identifier: Apache-2.0
import { History, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatBytes, formatCount, formatDateTime } from "../lib/format";
import { IconButton } from "../ui/Button";
import { Badge, Table, type Tone } from "../ui/layout";
import { messageOf } from "../ui/states";
import type { Backup, JobState } from "./backups";

const STATES: Record<JobState, { label: string; tone: Tone }> = {
  pending: { label: "In progress", tone: "warning" },
  completed: { label: "Completed", tone: "success" },
  failed: { label: "Failed", tone: "danger" },
};

interface BackupTableProps {
  backups: readonly Backup[];
  /** Absent if the caller may only look. */
  onAction?: (action: "restore" | "delete", backup: Backup) => void;
  isRestoring: boolean;
}

export function BackupTable({ backups, onAction, isRestoring }: BackupTableProps): ReactNode {
  return (
    <Table label="Backups">
      <thead>
        <tr>
          <th>Name</th>
          <th className="wide-only">State</th>
          <th className="number wide-only">Keys</th>
          <th className="number wide-only">Size</th>
          {onAction && (
            <th>
              <span className="visually-hidden">Actions</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {backups.map((backup) => {
          const isComplete = backup.state === "completed";
          const state = <Badge tone={STATES[backup.state].tone}>{STATES[backup.state].label}</Badge>;
          return (
            <tr key={backup.backup_id}>
              <th scope="row">
                <div className="row">
                  <bdi className="wrap">{backup.name}</bdi>
                  {backup.daily_backup === "true" && <Badge tone="info">Daily</Badge>}
                  <span className="settings-narrow-only">{state}</span>
                </div>
                <div className="muted small">{formatDateTime(backup.creation_time * 1000)}</div>
                {backup.error && <div className="field-error wrap">{messageOf(backup.error)}</div>}
                {backup.warning && <div className="field-error wrap">{messageOf(backup.warning)}</div>}
              </th>
              <td className="wide-only">{state}</td>
              <td className="number wide-only">{isComplete && formatCount(backup.keys)}</td>
              <td className="number wide-only">{isComplete && formatBytes(backup.backup_size)}</td>
              {onAction && (
                <td className="number">
                  <IconButton
                    icon={History}
                    label={`Restore ${backup.name}`}
                    isDisabled={!isComplete || isRestoring}
                    onPress={() => onAction("restore", backup)}
                  />
                  <IconButton
                    icon={Trash2}
                    label={`Delete ${backup.name}`}
                    onPress={() => onAction("delete", backup)}
                  />
                </td>
              )}
            </tr>
          );
        })}
      </tbody>
    </Table>
  );
}
