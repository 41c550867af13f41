// SPDX-License-Identifier: Apache-2.0
import { queryOptions, useQueryClient } from "@tanstack/react-query";
import { api, type RequestOptions } from "../api/http";

export interface Team {
  team_id: string;
  team_name: string;
  /** The caller's role. */
  role: string;
}

export interface Member {
  account: string;
  member_email: string;
  member_role: string;
  from_group: boolean;
}

export interface Invitation {
  invitation_id: string;
  email: string;
  team_id?: string;
  role?: string;
  expiry_time: number;
}

export interface AccountSummary {
  name: string;
  email?: string;
  configured: boolean;
  issuer?: string;
  operator_role?: string;
  disabled: boolean;
  databases: number;
  sessions: number;
}

export const ROLES = [
  { value: "dev", label: "Developer: manages databases" },
  { value: "admin", label: "Admin: also manages members" },
  { value: "finance", label: "Finance: sees only usage" },
] as const;

const ROLE_NAMES: Record<string, string> = { owner: "Owner", admin: "Admin", dev: "Developer", finance: "Finance" };

export const roleName = (role: string): string => ROLE_NAMES[role] ?? role;

/** @param token replaces the session's */
export function listQuery<T>(path: string, token?: string) {
  return queryOptions({
    queryKey: ["directory", path, token !== undefined],
    queryFn: ({ signal }) => api<T[]>(path, { signal, token }),
  });
}

export const teamsQuery = (token?: string) => listQuery<Team>("/teams", token);

/** Sends a change, and then reloads the lists, also after an error: the change may have been applied. */
export function useChange(): <T>(method: RequestOptions["method"], path: string, body?: object) => Promise<T> {
  const client = useQueryClient();
  return <T>(method: RequestOptions["method"], path: string, body?: object) =>
    api<T>(path, { method, body }).finally(() => void client.invalidateQueries({ queryKey: ["directory"] }));
}
