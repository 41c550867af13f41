// SPDX-License-Identifier: Apache-2.0
import { QueryClient, QueryClientProvider, useQuery } from "@tanstack/react-query";
import { LogOut } from "lucide-react";
import { useMemo, useState, type ReactNode } from "react";
import { Router } from "wouter";
import { useHashLocation } from "wouter/use-hash-location";
import { CallerContext, callerOf, type Account } from "../api/caller";
import { api, ApiError } from "../api/http";
import { signOut, useSession } from "../api/session";
import { Button } from "../ui/Button";
import { QueryView } from "../ui/states";
import { Toasts } from "../ui/toast";
import { Shell } from "./Shell";
import { SignIn } from "./SignIn";

function newQueryClient(): QueryClient {
  return new QueryClient({
    defaultOptions: {
      queries: {
        // Commands are billed, so none is repeated unless the view polls or the user asks.
        refetchOnWindowFocus: false,
        refetchOnReconnect: false,
        retry: (failures, error) => failures < 1 && error instanceof ApiError && error.isTransient,
        // Values can be large.
        gcTime: 30_000,
        // The cluster may be reachable while the browser considers itself offline.
        networkMode: "always",
      },
      mutations: { networkMode: "always", gcTime: 0 },
    },
  });
}

function SignedIn(): ReactNode {
  const account = useQuery({ queryKey: ["account"], queryFn: () => api<Account>("/account") });
  const caller = useMemo(() => account.data && callerOf(account.data), [account.data]);
  if (caller === undefined) {
    return (
      <main className="centered">
        <QueryView query={account} what="your account">
          {() => null}
        </QueryView>
        {account.error && (
          <Button variant="quiet" icon={LogOut} onPress={() => signOut()}>
            Sign out
          </Button>
        )}
      </main>
    );
  }
  return (
    <CallerContext value={caller}>
      <Shell />
    </CallerContext>
  );
}

/** Each credential gets its own cache, so that nothing loaded with one is shown to the next. */
function Cache({ children }: { children: ReactNode }): ReactNode {
  const [client] = useState(newQueryClient);
  return <QueryClientProvider client={client}>{children}</QueryClientProvider>;
}

export function App(): ReactNode {
  const { token, endedBecause } = useSession();
  return (
    <Router hook={useHashLocation}>
      <Cache key={token}>{token === undefined ? <SignIn endedBecause={endedBecause} /> : <SignedIn />}</Cache>
      <Toasts key={`toasts ${token}`} />
    </Router>
  );
}
