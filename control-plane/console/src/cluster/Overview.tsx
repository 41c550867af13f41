// SPDX-License-Identifier: Apache-2.0
import { CirclePause, Radio } from "lucide-react";
import type { ReactNode } from "react";
import { ApiError } from "../api/http";
import { formatDuration, formatTime } from "../lib/format";
import { Badge, Card } from "../ui/layout";
import { messageOf, Notice, QueryView } from "../ui/states";
import { useAgeMillis } from "./Age";
import { EdgeTable } from "./EdgeTable";
import { GroupList } from "./GroupList";
import type { History } from "./history";
import { Legend } from "./NodeMark";
import { Picture } from "./Picture";
import { RecentChanges } from "./RecentChanges";
import { ReplicaTable } from "./ReplicaTable";
import { GROUP_LOOKS, StateBadge } from "./states";
import { voterCount, type Group } from "./status";
import { Alerts, Summary } from "./Summary";
import { POLL_MILLIS, useHistory } from "./useHistory";

const LIVE_MILLIS_MAX = 3 * POLL_MILLIS;

function describe(group: Group): string {
  const leader = group.leader === undefined ? "No leader" : `Led by ${group.leader}`;
  return `${leader} · ${group.healthy_voters} of ${voterCount(group)} voters up`;
}

function GroupCard({ history, group, hasFailed }: { history: History; group: Group; hasFailed: boolean }): ReactNode {
  const ageMillis = useAgeMillis(history.epochMillis);
  const isLive = !hasFailed && ageMillis <= LIVE_MILLIS_MAX;
  const badges = (
    <>
      <StateBadge look={GROUP_LOOKS[group.state]} />
      {isLive ? (
        <Badge icon={Radio}>Live from {history.status.served_by}</Badge>
      ) : (
        <Badge tone="warning" icon={CirclePause}>
          {formatDuration(ageMillis)} old
        </Badge>
      )}
    </>
  );
  return (
    <Card title={`Group ${group.id}`} description={describe(group)} actions={badges}>
      <Picture regions={history.status.regions} group={group} isLive={isLive} />
      <Legend />
    </Card>
  );
}

function Outage({ history, error }: { history: History; error: Error }): ReactNode {
  const isSilent = error instanceof ApiError && error.status === 0;
  return (
    <Notice tone="danger">
      <strong>
        {history.status.served_by}, which serves this page, {isSilent ? "does not respond" : "reports an error"}.
      </strong>{" "}
      {!isSilent && `${messageOf(error)} `}
      This is the cluster as of {formatTime(history.epochMillis)}, and the page keeps trying. The other nodes may be
      fine: open the console on one of them, or run <code>bin/meridian admin doctor</code> there.
    </Notice>
  );
}

/** @param groupId absent for the first group */
export function Overview({ groupId }: { groupId?: string }): ReactNode {
  const query = useHistory();
  const history = query.data;
  const groups = history?.status.groups ?? [];
  const group = groups.find(({ id }) => id === groupId) ?? groups[0];
  if (history === undefined || group === undefined) {
    return (
      <QueryView query={query} what="the cluster">
        {() => null}
      </QueryView>
    );
  }
  return (
    <div className={query.error ? "stack cluster-unconfirmed" : "stack"}>
      {query.error ? <Outage history={history} error={query.error} /> : <Alerts status={history.status} />}
      {groupId !== undefined && groupId !== group.id && (
        <Notice tone="warning">
          There is no group {groupId}; it may have been removed. This is {group.id} instead.
        </Notice>
      )}
      <Summary status={history.status} />
      <div className="cluster-overview">
        <GroupCard history={history} group={group} hasFailed={query.error !== null} />
        <div className="cluster-side">
          <GroupList groups={groups} selected={group} />
          <RecentChanges events={history.events} />
        </div>
      </div>
      <ReplicaTable history={history} group={group} />
      <EdgeTable edges={history.status.edges} />
    </div>
  );
}
