// SPDX-License-Identifier: Apache-2.0
import { CalendarClock, Gauge, Inbox, Lock, MailX, Play, PowerOff, ScrollText, Split, Workflow } from "lucide-react";
import type { ComponentType, ReactNode } from "react";
import { Redirect, useLocation } from "wouter";
import { useCaller } from "../api/caller";
import { plural } from "../lib/format";
import { NavTabs, type Tab } from "../ui/layout";
import { EmptyState, messageOf, Notice } from "../ui/states";
import { ConfirmButton, DialogHost } from "./actions";
import { useAddresses } from "./addresses";
import { DeadLetters } from "./DeadLetters";
import { MessagePage } from "./MessagePage";
import { Log, Messages } from "./Messages";
import { Overview } from "./Overview";
import "./queue.css";
import { hasStatus, useOverview } from "./QueueClient";
import { Routing } from "./Routing";
import { RunPage } from "./RunPage";
import { Runs } from "./Runs";
import { Schedules } from "./Schedules";

interface Section extends Omit<Tab, "href"> {
  name: string;
  list: ComponentType;
  /** Shows the item that the rest of the address names. */
  item?: ComponentType<{ id: string }>;
}

const SECTIONS: readonly Section[] = [
  { name: "overview", label: "Overview", icon: Gauge, list: Overview },
  { name: "messages", label: "Messages", icon: Inbox, list: Messages, item: MessagePage },
  { name: "log", label: "Log", icon: ScrollText, list: Log },
  { name: "schedules", label: "Schedules", icon: CalendarClock, list: Schedules },
  { name: "dead-letters", label: "Dead letters", icon: MailX, list: DeadLetters },
  { name: "workflows", label: "Workflows", icon: Workflow, list: Runs, item: RunPage },
  { name: "routing", label: "Routing", icon: Split, list: Routing },
];

function PausedNotice({ backlog }: { backlog: number }): ReactNode {
  const { canWriteData } = useCaller();
  return (
    <Notice tone="warning">
      <div className="heading queue-paused">
        <p>
          <strong>The queue is paused.</strong> It accepts messages, but delivers none and fires no schedule. A restore
          pauses it, so that you can first cancel what has been delivered since the backup.
          {!canWriteData && " Resuming needs a key or token that may write."}
        </p>
        <ConfirmButton
          label="Resume"
          icon={Play}
          isPrimary
          isHarmless
          question="Resume the queue?"
          change={(queue) => queue.post("/meridian/resume").then(() => "Resumed the queue")}
        >
          The backlog has {plural(backlog, "message")}. Those that are due are sent at once, and each schedule that has
          missed ticks fires once.
        </ConfirmButton>
      </div>
    </Notice>
  );
}

export default function QueueView(): ReactNode {
  const { base } = useAddresses();
  const [location] = useLocation();
  const overview = useOverview(true);
  const [name, id] = location.slice(base.length + 1).split("/");
  const section = SECTIONS.find((each) => each.name === name);
  if (section === undefined) {
    return location.startsWith(base) && <Redirect to={`${base}/overview`} replace />;
  }
  if (hasStatus(overview.error, 501)) {
    return (
      <EmptyState icon={PowerOff} title="The queue is turned off">
        An operator can turn it on with the setting queue.enabled.
      </EmptyState>
    );
  }
  if (hasStatus(overview.error, 403)) {
    return (
      <EmptyState icon={Lock} title="Your key or token does not open the queue">
        {messageOf(overview.error)}
      </EmptyState>
    );
  }
  return (
    <DialogHost>
      <div className="stack queue">
        <NavTabs
          label="Queue"
          variant="pills"
          tabs={SECTIONS.map((each) => ({ ...each, href: `${base}/${each.name}` }))}
        />
        {overview.data?.paused && <PausedNotice backlog={overview.data.backlog} />}
        {id && section.item ? <section.item key={id} id={id} /> : <section.list />}
      </div>
    </DialogHost>
  );
}
