// SPDX-License-Identifier: Apache-2.0
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { api, noResponse } from "../api/http";
import { observe, type History } from "./history";
import type { ClusterStatus } from "./status";

export const POLL_MILLIS = 2000;

/** A node answers within two seconds, however many others are silent. */
const TIMEOUT_MILLIS = 6000;

/** Polls the cluster's status. What it has seen is kept until the user signs out or reloads the page. */
export function useHistory(): UseQueryResult<History> {
  return useQuery({
    queryKey: ["cluster", "status"],
    queryFn: async ({ client, queryKey, signal }) => {
      const timeout = AbortSignal.timeout(TIMEOUT_MILLIS);
      try {
        const status = await api<ClusterStatus>("/cluster/status", { signal: AbortSignal.any([signal, timeout]) });
        return observe(client.getQueryData<History>(queryKey), status, Date.now());
      } catch (error) {
        throw timeout.aborted ? noResponse() : error;
      }
    },
    refetchInterval: POLL_MILLIS,
    refetchOnWindowFocus: true,
    retry: false,
    gcTime: Infinity,
    structuralSharing: false,
  });
}
