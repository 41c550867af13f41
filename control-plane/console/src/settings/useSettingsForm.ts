// SPDX-License-Identifier: Apache-2.0
import { useMutation, useQueryClient, type QueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { databasePath, databaseQuery, useDatabase, type Database } from "../api/database";
import { api } from "../api/http";
import { messageOf } from "../ui/states";
import { toast } from "../ui/toast";

/** A form's fields, as the user enters them. */
type Values = Record<string, string | boolean>;

export interface FormState {
  isDirty: boolean;
  isSaving: boolean;
  error: Error | null;
  save: () => void;
  discard: () => void;
}

export interface SettingsForm<V extends Values> extends FormState {
  values: V;
  set: (edits: Partial<V>) => void;
}

/** Changes settings, all or none, and then reloads the database. */
export async function updateDatabase(id: string, body: object, client: QueryClient): Promise<void> {
  await api(databasePath(id), { method: "PATCH", body });
  await client.invalidateQueries({ queryKey: databaseQuery(id).queryKey });
}

/**
 * Edits some of the open database's settings. Fields that the user has not changed follow the server and are not
 * sent. A save is refused once if someone else has changed one of the edited fields meanwhile.
 *
 * @param bodyOf builds the request from the changed fields
 */
export function useSettingsForm<V extends Values>(
  valuesOf: (database: Database) => V,
  bodyOf: (changed: Partial<V>, all: V) => object,
): SettingsForm<V> {
  const client = useQueryClient();
  const database = useDatabase();
  const saved = valuesOf(database);
  /** The edited fields, and what each was when its edit began. */
  const [{ edits, bases }, setDraft] = useState<{ edits: Partial<V>; bases: Partial<V> }>({ edits: {}, bases: {} });
  const values = { ...saved, ...edits };
  const names = Object.keys(edits) as (keyof V)[];
  const clear = (): void => setDraft({ edits: {}, bases: {} });

  const mutation = useMutation({
    mutationFn: async () => {
      const current = await client.fetchQuery(databaseQuery(database.database_id)).then(valuesOf, (error: unknown) => {
        throw new Error(`Nothing was saved. ${messageOf(error)}`);
      });
      const conflicts = names.filter((name) => current[name] !== bases[name] && current[name] !== edits[name]);
      if (conflicts.length > 0) {
        setDraft((draft) => ({ ...draft, bases: current }));
        const now = conflicts.map((name) => `“${String(current[name]).replaceAll("\n", ", ")}”`).join(", ");
        throw new Error(`Someone else has changed this to ${now}. Save again to replace that, or discard your edit.`);
      }
      await updateDatabase(database.database_id, bodyOf(edits, { ...current, ...edits }), client);
    },
    onSuccess: () => {
      clear();
      toast("Saved");
    },
  });

  return {
    values,
    isDirty: names.length > 0,
    isSaving: mutation.isPending,
    error: mutation.error,
    save: () => mutation.mutate(),
    discard: () => {
      clear();
      mutation.reset();
    },
    set: (more) => {
      const next = Object.entries({ ...edits, ...more }).filter(([name, value]) => value !== saved[name]);
      setDraft({
        edits: Object.fromEntries(next) as Partial<V>,
        bases: { ...saved, ...Object.fromEntries(names.map((name) => [name, bases[name]])) },
      });
    },
  };
}
