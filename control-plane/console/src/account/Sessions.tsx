// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { MonitorSmartphone } from "lucide-react";
import type { ReactNode } from "react";
import { Badge, Card } from "../ui/layout";
import { listQuery, useChange } from "./api";
import { Action, formatSeconds, List } from "./parts";

interface Session {
  session_id: string;
  ip: string;
  creation_time: number;
  expiry_time: number;
  current: boolean;
}

export function Sessions(): ReactNode {
  const change = useChange();
  const query = useQuery(listQuery<Session>("/sessions"));
  return (
    <Card title="Sessions" description="Where you are signed in." isFlush>
      <List
        query={query}
        what="sessions"
        icon={MonitorSmartphone}
        idOf={(session) => session.session_id}
        columns={[
          { title: "Address", cell: ({ ip }) => ip },
          { title: "Signed in", cell: (session) => formatSeconds(session.creation_time) },
          { title: "Expires", cell: (session) => formatSeconds(session.expiry_time), isWideOnly: true },
          {
            title: "",
            cell: ({ current, ip, session_id: id }) =>
              current ? (
                <Badge tone="accent">This one</Badge>
              ) : (
                <Action verb="End" subject={`the session from ${ip}`} run={() => change("DELETE", `/session/${id}`)}>
                  That browser is signed out. API keys that it has created stay valid.
                </Action>
              ),
          },
        ]}
      />
    </Card>
  );
}
