// SPDX-License-Identifier: Apache-2.0
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { Button } from "../ui/Button";
import { messageOf, Notice } from "../ui/states";
import { toast } from "../ui/toast";
import { deleteDatabase, unconfirmedDeletion } from "./deletion";

/** Offers to repeat a deletion whose outcome is unknown, if there is one. */
export function DeletionNotice(): ReactNode {
  const client = useQueryClient();
  const [deletion, setDeletion] = useState(unconfirmedDeletion.read);
  const dismiss = (): void => {
    unconfirmedDeletion.write(undefined);
    setDeletion(undefined);
  };
  const repeat = useMutation({
    mutationFn: (id: string) => deleteDatabase(id, client),
    onSuccess: () => {
      toast("Confirmed the deletion");
      dismiss();
    },
  });
  return (
    deletion && (
      <Notice tone="warning">
        <div className="row">
          <p className="databases-notice-text">
            The deletion of <strong>{deletion.name}</strong> is not confirmed.{" "}
            {repeat.error ? messageOf(repeat.error) : deletion.reason}
          </p>
          <Button size="sm" isPending={repeat.isPending} onPress={() => repeat.mutate(deletion.id)}>
            Repeat the deletion
          </Button>
          <Button size="sm" onPress={dismiss}>
            Dismiss
          </Button>
        </div>
      </Notice>
    )
  );
}
