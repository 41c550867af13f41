// SPDX-License-Identifier: Apache-2.0
import { KeyRound, Plus } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { useDatabase } from "../api/database";
import { paths } from "../lib/paths";
import { Button } from "../ui/Button";
import { EmptyState } from "../ui/states";

/** The ways to fill an empty database. Unless a key is selected, it takes the whole view. */
export function NoKeys({ onCreate }: { onCreate?: () => void }): ReactNode {
  const id = useDatabase().database_id;
  const actions = onCreate && (
    <div className="row">
      <Button variant="primary" icon={Plus} onPress={onCreate}>
        Create a key
      </Button>
      <Link className="button" href={paths.database(id, "cli")}>
        Run a command
      </Link>
      <Link className="button" href={paths.database(id, "connect")}>
        Get a snippet
      </Link>
    </div>
  );
  return (
    <div className="keys-none">
      <EmptyState icon={KeyRound} title="No keys yet" action={actions}>
        This database is empty. Refresh the list after an application has written to it.
      </EmptyState>
    </div>
  );
}
