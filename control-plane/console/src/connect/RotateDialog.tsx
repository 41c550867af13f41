// SPDX-License-Identifier: Apache-2.0
import { useQueryClient } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useDatabase } from "../api/database";
import { rotateTokens, secretsQuery, type Rotation } from "../api/secrets";
import { ConfirmDialog } from "../ui/dialogs";
import { toast } from "../ui/toast";

interface RotateDialogProps {
  onRotated: (rotation: Rotation) => void;
  onClose: () => void;
}

export function RotateDialog({ onRotated, onClose }: RotateDialogProps): ReactNode {
  const client = useQueryClient();
  const { database_id: id, database_name: name } = useDatabase();
  const { queryKey } = secretsQuery(id);

  async function rotate(): Promise<void> {
    try {
      const rotation = await rotateTokens(id);
      onRotated(rotation);
      if (rotation.doubt === undefined) {
        toast("Rotated the tokens");
      }
    } finally {
      // Even after an error, the tokens on the screen may be void.
      void client.resetQueries({ queryKey });
    }
  }

  return (
    <ConfirmDialog title={`Rotate the tokens of ${name}?`} submitLabel="Rotate" onSubmit={rotate} onClose={onClose}>
      <p>
        The standard and the read-only token, and their signing keys, stop working at once. Their clients are
        disconnected until you give them the new ones.
      </p>
      <p className="muted">Users that you have added keep their tokens. After a leak, check them in the settings.</p>
    </ConfirmDialog>
  );
}
