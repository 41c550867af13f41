// SPDX-License-Identifier: Apache-2.0
import { Crown } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Link } from "wouter";
import { FilterField } from "../ui/FilterField";
import { Card } from "../ui/layout";
import { SurvivalBadge } from "../ui/SurvivalBadge";
import { groupRoute } from "./routes";
import { GROUP_LOOKS, StateBadge } from "./states";
import type { Group } from "./status";

const UNFILTERED_MAX = 6;

/** Scrolls a link into view within its list. Unlike `scrollIntoView`, it leaves the page where it is. */
function reveal(link: HTMLAnchorElement | null): void {
  const list = link?.parentElement;
  if (link && list) {
    const least = link.offsetTop + link.offsetHeight - list.clientHeight;
    list.scrollTop = Math.min(link.offsetTop, Math.max(list.scrollTop, least));
  }
}

/** Selects the group that the picture and the table show. */
export function GroupList({ groups, selected }: { groups: Group[]; selected: Group }): ReactNode {
  const [filter, setFilter] = useState("");
  const shown = groups.filter((group) =>
    `${group.id} ${group.leader ?? ""} ${GROUP_LOOKS[group.state].label}`
      .toLowerCase()
      .includes(filter.trim().toLowerCase()),
  );
  const search = (groups.length > UNFILTERED_MAX || filter !== "") && (
    <FilterField
      label="Filter groups"
      placeholder="Name, leader or state"
      className="cluster-group-filter"
      value={filter}
      onChange={setFilter}
    />
  );
  return (
    <Card title="Groups" actions={search} isFlush>
      <nav className="cluster-groups" aria-label="Groups">
        {shown.map((group) => (
          <Link
            key={group.id}
            href={groupRoute(group.id)}
            ref={group === selected ? reveal : undefined}
            aria-current={group === selected ? "true" : undefined}
          >
            <span className="grow">
              <span className="cluster-group-name truncate">{group.id}</span>
              <span className="cluster-group-leader muted small">
                <Crown aria-hidden />
                <span className="visually-hidden">Leader: </span>
                <span className="truncate">
                  {group.leader ?? "none"}
                  {group.metadata && " · metadata"}
                  {group.dedicated && " · dedicated"}
                </span>
              </span>
              <SurvivalBadge survival={group} />
            </span>
            <StateBadge look={GROUP_LOOKS[group.state]} />
          </Link>
        ))}
        {shown.length === 0 && <p className="cluster-hint">No group matches. Shorten the filter.</p>}
      </nav>
    </Card>
  );
}
