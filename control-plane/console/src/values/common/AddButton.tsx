// SPDX-License-Identifier: Apache-2.0
import { Plus } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "../../ui/Button";
import { useValue } from "./context";

/** Opens a dialog that adds something. Callers that may not write see nothing. */
export function AddButton({ label, dialog }: { label: string; dialog: ReactNode }): ReactNode {
  const { canWrite, openDialog } = useValue();
  return (
    canWrite && (
      <div className="value-toolbar-end">
        <Button size="sm" icon={Plus} aria-label={label} onPress={() => openDialog(dialog)}>
          <span className="value-add-label">{label}</span>
        </Button>
      </div>
    )
  );
}
