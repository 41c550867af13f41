// SPDX-License-Identifier: Apache-2.0
import { createContext, use, type ReactNode } from "react";
import type { Redis } from "../../api/redis";
import type { Bytes } from "../../lib/bytes";

/** A key in a database. */
export interface Target {
  redis: Redis;
  key: Bytes;
}

/** What the views of all types share. */
export interface OpenValue {
  target: Target;
  canWrite: boolean;
  /** The prefix of this value's queries. */
  queryKey: readonly unknown[];
  openDialog: (dialog: ReactNode) => void;
  /** Reloads the value if it may have changed. */
  closeDialog: (mayHaveChanged: boolean) => void;
}

export const ValueContext = createContext<OpenValue | undefined>(undefined);

export function useValue(): OpenValue {
  const value = use(ValueContext);
  if (value === undefined) {
    throw new Error("no key is open");
  }
  return value;
}
