// SPDX-License-Identifier: Apache-2.0
import { History, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount } from "../lib/format";
import { DialogButton } from "../queue/actions";
import { BackLink, Subject, UserText } from "../queue/parts";
import { hasStatus } from "../queue/QueueClient";
import { Bar } from "../ui/Bar";
import { Facts } from "../ui/Facts";
import { Badge, Card } from "../ui/layout";
import { ErrorState, QueryView } from "../ui/states";
import { useAddresses } from "./addresses";
import { DeleteGroupDialog, ResetDialog } from "./GroupDialogs";
import { LongTable } from "./LongTable";
import { formatRanges } from "./records";
import { useTopicsQuery } from "./TopicsClient";
import type { Group, GroupMember } from "./types";

function Offsets({ offsets }: { offsets: Group["offsets"] }): ReactNode {
  const addresses = useAddresses();
  const largest = offsets.reduce((max, { lag }) => Math.max(max, lag), 0);
  return offsets.length === 0 ? (
    <p className="queue-note muted">None yet. They appear when a consumer commits.</p>
  ) : (
    <LongTable
      label="Offsets"
      items={offsets}
      head={
        <>
          <th>Topic</th>
          <th className="number">Partition</th>
          <th className="number">Committed</th>
          <th className="number wide-only">End offset</th>
          <th className="number">Lag</th>
          <td className="wide-only topics-share" />
        </>
      }
      row={(each) => (
        <tr key={`${each.topic}/${each.partition}`}>
          <Subject title={each.topic} href={addresses.topic(each.topic)} />
          <td className="number">{each.partition}</td>
          <td className="number">{each.offset}</td>
          <td className="number wide-only">{each.end_offset}</td>
          <td className="number">{formatCount(each.lag)}</td>
          <td className="wide-only">
            <Bar share={each.lag / largest} />
          </td>
        </tr>
      )}
    />
  );
}

function assignmentOf({ assignment }: GroupMember): string {
  const topics = Object.entries(assignment).map(([topic, partitions]) => `${topic}: ${formatRanges(partitions)}`);
  return topics.join("; ") || "None";
}

function Members({ members }: { members: GroupMember[] }): ReactNode {
  return (
    <Card title="Members" description="Stop them before you reset the offsets or delete the group." isFlush>
      <LongTable
        label="Members"
        items={members}
        head={
          <>
            <th>Client</th>
            <th className="wide-only">Host</th>
            <th>Partitions</th>
          </>
        }
        row={(member) => (
          <tr key={member.member_id}>
            <Subject title={member.client_id} details={[member.instance_id, member.member_id]} />
            <td className="wide-only">{member.host.replace(/^\//, "")}</td>
            <td>
              <div className="queue-cause wrap">
                <UserText text={assignmentOf(member)} max={1024} />
              </div>
            </td>
          </tr>
        )}
      />
    </Card>
  );
}

function Details({ group }: { group: Group }): ReactNode {
  const isEmpty = group.members.length === 0;
  const tone = group.state === "Stable" ? "success" : "warning";
  return (
    <>
      <Card
        title={
          <span className="queue-title wrap">
            <UserText text={group.name} /> <Badge tone={isEmpty ? "neutral" : tone}>{group.state}</Badge>
          </span>
        }
        actions={
          isEmpty && (
            <>
              <DialogButton
                label="Reset offsets"
                icon={History}
                dialog={(onClose) => <ResetDialog group={group} onClose={onClose} />}
              />
              <DialogButton
                label="Delete"
                icon={Trash2}
                dialog={(onClose) => <DeleteGroupDialog group={group} onClose={onClose} />}
              />
            </>
          )
        }
      >
        <Facts
          facts={[
            ["Lag", formatCount(group.lag)],
            ["Members", formatCount(group.members.length)],
            ["Protocol", group.protocol],
          ]}
        />
      </Card>
      <Card title="Offsets" description="The group continues at its committed offset in each partition." isFlush>
        <Offsets offsets={group.offsets} />
      </Card>
      {!isEmpty && <Members members={group.members} />}
    </>
  );
}

export function GroupPage({ name }: { name: string }): ReactNode {
  const addresses = useAddresses();
  const query = useTopicsQuery(["group", name], (client, signal) =>
    client.ofDatabase<Group>("group", { query: { name }, signal }),
  );
  return (
    <>
      <BackLink href={addresses.groups}>All groups</BackLink>
      {hasStatus(query.error, 404) ? (
        <ErrorState
          title="No such group"
          error="It was deleted, or has expired."
          onRetry={() => void query.refetch()}
        />
      ) : (
        <QueryView query={query} what="the group">
          {(group) => <Details group={group} />}
        </QueryView>
      )}
    </>
  );
}
