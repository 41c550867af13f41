// SPDX-License-Identifier: Apache-2.0
import { ChartPie, Flame, Radio, ScrollText, Timer, Users } from "lucide-react";
import type { ReactNode } from "react";
import { useCaller } from "../api/caller";
import { useDatabase } from "../api/database";
import { paths } from "../lib/paths";
import { Sections } from "../ui/Sections";
import { Clients } from "./Clients";
import "./diagnostics.css";
import { HotKeys } from "./HotKeys";
import { Memory } from "./Memory";
import { Monitor } from "./Monitor";
import { PubSub } from "./PubSub";
import { SlowLog } from "./SlowLog";

const VIEWS = [
  { name: "slowlog", label: "Slow log", icon: Timer, component: SlowLog },
  { name: "monitor", label: "Monitor", icon: ScrollText, component: Monitor },
  { name: "clients", label: "Clients", icon: Users, component: Clients },
  { name: "hotkeys", label: "Hot keys", icon: Flame, component: HotKeys },
  { name: "memory", label: "Memory", icon: ChartPie, component: Memory },
  { name: "pubsub", label: "Pub/sub", icon: Radio, component: PubSub },
];

export default function DiagnosticsView(): ReactNode {
  const base = paths.database(useDatabase().database_id, "diagnostics");
  // By default, a read-only user may open no other section.
  const initial = useCaller().canWriteData ? "slowlog" : "pubsub";
  return (
    <Sections label="Diagnostics" base={base} initial={initial} sections={VIEWS}>
      {(tabs, content) => (
        <div className="stack diagnostics">
          {tabs}
          {content}
        </div>
      )}
    </Sections>
  );
}
