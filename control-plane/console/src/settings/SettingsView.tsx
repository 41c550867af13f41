// SPDX-License-Identifier: Apache-2.0
import { Archive, Globe, Shield, SlidersHorizontal, Trash2, Users } from "lucide-react";
import type { ReactNode } from "react";
import { useDatabase } from "../api/database";
import { paths } from "../lib/paths";
import { Sections } from "../ui/Sections";
import { Notice } from "../ui/states";
import { AccessSettings } from "./AccessSettings";
import { BackupSettings } from "./BackupSettings";
import { DeleteSettings } from "./DeleteSettings";
import { GeneralSettings } from "./GeneralSettings";
import { useLockReason } from "./lock";
import { RegionSettings } from "./RegionSettings";
import "./settings.css";
import { UserSettings } from "./UserSettings";

const SECTIONS = [
  { name: "general", label: "General", icon: SlidersHorizontal, component: GeneralSettings },
  { name: "regions", label: "Regions", icon: Globe, component: RegionSettings },
  { name: "access", label: "Access", icon: Shield, component: AccessSettings },
  { name: "users", label: "Users", icon: Users, component: UserSettings },
  { name: "backups", label: "Backups", icon: Archive, component: BackupSettings },
  { name: "delete", label: "Delete", icon: Trash2, component: DeleteSettings },
];

export default function SettingsView(): ReactNode {
  const base = paths.database(useDatabase().database_id, "settings");
  const lockReason = useLockReason();
  const sections = SECTIONS.filter(({ name }) => name !== "delete" || lockReason === undefined);
  return (
    <Sections label="Settings" base={base} initial="general" sections={sections}>
      {(tabs, content) => (
        <div className="settings-layout">
          {tabs}
          <div className="stack">
            {lockReason && <Notice>{lockReason}</Notice>}
            {content}
          </div>
        </div>
      )}
    </Sections>
  );
}
