// SPDX-License-Identifier: Apache-2.0
import { createContext, use } from "react";

/** The result of `GET /v2/account`. */
export interface Account {
  name: string;
  email: string;
  operator: boolean;
  read_only: boolean;
  customer_id: string;
  team_id?: string;
  role?: string;
  /** Present if the credential is a database's token. */
  database_id?: string;
  /** Present if a person's session can act as an operator. */
  operator_role?: string;
}

/** Who is signed in. The flags only decide what is offered; the server checks every request. */
export interface Caller extends Account {
  canReadData: boolean;
  canWriteData: boolean;
  /** Whether it may see the list, settings and backups of databases. */
  canSeeSettings: boolean;
  /** Whether it may create, change and delete databases. */
  canManage: boolean;
}

export function callerOf(account: Account): Caller {
  const canSeeSettings = account.database_id === undefined;
  return {
    ...account,
    canReadData: !(account.operator && account.read_only),
    canWriteData: !account.read_only,
    canSeeSettings,
    canManage: canSeeSettings && !account.read_only && account.role !== "finance",
  };
}

export const CallerContext = createContext<Caller | undefined>(undefined);

export function useCaller(): Caller {
  const caller = use(CallerContext);
  if (caller === undefined) {
    throw new Error("nobody is signed in");
  }
  return caller;
}
