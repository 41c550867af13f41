// SPDX-License-Identifier: Apache-2.0
import { Logs, Plug, Users } from "lucide-react";
import type { ReactNode } from "react";
import { Redirect, useLocation } from "wouter";
import { DialogHost } from "../queue/actions";
import "../queue/queue.css";
import { NavTabs } from "../ui/layout";
import "../values/json/json.css";
import "../values/values.css";
import { groupOf, useAddresses } from "./addresses";
import { ConnectCard } from "./ConnectCard";
import { GroupList } from "./GroupList";
import { GroupPage } from "./GroupPage";
import { EXAMPLE_TOPIC, TopicList } from "./TopicList";
import { TopicPage } from "./TopicPage";
import "./topics.css";

/** Undefined if the address names no view. */
function contentOf(section?: string, item?: string): ReactNode {
  switch (section) {
    case "list":
      return item ? <TopicPage key={item} name={item} /> : <TopicList />;
    case "groups": {
      const group = groupOf(item ?? "");
      return group === undefined ? <GroupList /> : <GroupPage key={group} name={group} />;
    }
    case "connect":
      return <ConnectCard title="Connect a client" topic={EXAMPLE_TOPIC} />;
    default:
      return undefined;
  }
}

export default function TopicsView(): ReactNode {
  const { base, topics, groups } = useAddresses();
  const [location] = useLocation();
  const [section, item] = location.slice(base.length + 1).split("/");
  const content = contentOf(section, item);
  if (content === undefined) {
    return location.startsWith(base) && <Redirect to={topics} replace />;
  }
  const tabs = [
    { href: topics, label: "Topics", icon: Logs },
    { href: groups, label: "Consumer groups", icon: Users },
    { href: `${base}/connect`, label: "Connect", icon: Plug },
  ];
  return (
    <DialogHost>
      <div className="stack">
        <NavTabs label="Topics" variant="pills" tabs={tabs} />
        {content}
      </div>
    </DialogHost>
  );
}
