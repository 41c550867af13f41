// SPDX-License-Identifier: Apache-2.0
import { Users } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount } from "../lib/format";
import { Subject } from "../queue/parts";
import { Button } from "../ui/Button";
import { Card } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { useAddresses } from "./addresses";
import { LongTable } from "./LongTable";
import { useTopicsQuery } from "./TopicsClient";
import type { GroupPage } from "./types";

export function GroupList(): ReactNode {
  const addresses = useAddresses();
  const [from, setFrom] = useState<string>();
  const query = useTopicsQuery(["groups", from], (client, signal) =>
    client.ofDatabase<GroupPage>("groups", { query: { from }, signal }),
  );
  const next = query.data?.next;
  return (
    <Card
      title="Consumer groups"
      description="A group’s members share the partitions of its topics. Its lag is what it has yet to read."
      actions={
        <>
          {from !== undefined && (
            <Button size="sm" onPress={() => setFrom(undefined)}>
              First groups
            </Button>
          )}
          {next !== undefined && (
            <Button size="sm" onPress={() => setFrom(next)}>
              Further groups
            </Button>
          )}
        </>
      }
      isFlush
    >
      <QueryView query={query} what="the groups">
        {({ groups }) =>
          groups.length === 0 ? (
            <EmptyState icon={Users} title="No consumer groups">
              Start a consumer with a group id, as most snippets under Connect do. Its group then appears here.
            </EmptyState>
          ) : (
            <LongTable
              key={from}
              label="Consumer groups"
              items={groups}
              head={
                <>
                  <th>Group</th>
                  <th className="number">Members</th>
                  <th className="number">Lag</th>
                </>
              }
              row={(group) => (
                <tr key={group.name}>
                  <Subject title={group.name} href={addresses.group(group.name)} details={group.topics} />
                  <td className="number">{formatCount(group.members)}</td>
                  <td className="number">{formatCount(group.lag)}</td>
                </tr>
              )}
            />
          )
        }
      </QueryView>
    </Card>
  );
}
