// SPDX-License-Identifier: Apache-2.0
import { useQueryClient } from "@tanstack/react-query";
import { Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useLocation } from "wouter";
import { useDatabase } from "../api/database";
import { ApiError } from "../api/http";
import { deleteDatabase, unconfirmedDeletion } from "../databases/deletion";
import { paths } from "../lib/paths";
import { Button } from "../ui/Button";
import { ConfirmDialog } from "../ui/dialogs";
import { Card } from "../ui/layout";
import { messageOf, Notice } from "../ui/states";
import { toast } from "../ui/toast";

export function DeleteSettings(): ReactNode {
  const client = useQueryClient();
  const [, navigate] = useLocation();
  const { database_id: id, database_name: name, modifying_state: state } = useDatabase();
  const [isConfirming, setConfirming] = useState(false);

  async function remove(): Promise<void> {
    try {
      await deleteDatabase(id, client);
      toast(`Deleted ${name}`);
    } catch (error) {
      if (!(error instanceof ApiError && error.isOutcomeUnknown)) {
        throw error;
      }
      unconfirmedDeletion.write({ id, name, reason: messageOf(error) });
    }
    navigate(paths.databases, { replace: true });
  }

  return (
    <>
      <Card title="Delete this database" description="This cannot be undone.">
        <p>
          Its keys, users and <strong>all its backups</strong> are deleted in every region, and its clients are
          disconnected. Its usage stays in the statements.
        </p>
        {state === "moving" && <Notice tone="warning">It is being moved, and can be deleted once that ends.</Notice>}
        <div className="row">
          <Button variant="danger" icon={Trash2} onPress={() => setConfirming(true)}>
            Delete database
          </Button>
        </div>
      </Card>
      {isConfirming && (
        <ConfirmDialog
          title={`Delete ${name}?`}
          submitLabel="Delete"
          phrase={name}
          onSubmit={remove}
          onClose={() => setConfirming(false)}
        >
          <p>Its data and its backups are deleted for good.</p>
        </ConfirmDialog>
      )}
    </>
  );
}
