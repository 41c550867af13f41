// SPDX-License-Identifier: Apache-2.0
import { Contact, KeyRound, MonitorSmartphone, ScrollText, Users } from "lucide-react";
import type { ReactNode } from "react";
import { useCaller } from "../api/caller";
import { personalToken } from "../api/session";
import { paths } from "../lib/paths";
import { useTitle } from "../lib/useTitle";
import { PageHeader } from "../ui/layout";
import { Sections } from "../ui/Sections";
import { Accounts } from "./Accounts";
import { ApiKeys } from "./ApiKeys";
import { AuditLog } from "./AuditLog";
import { Sessions } from "./Sessions";
import { Teams } from "./Teams";

export default function AccountPage(): ReactNode {
  useTitle("Account");
  const caller = useCaller();
  const hasSessions = personalToken() !== undefined && !caller.operator && caller.team_id === undefined;
  const sections = [
    { name: "keys", label: "API keys", icon: KeyRound, component: ApiKeys },
    { name: "teams", label: "Teams", icon: Users, component: Teams },
    ...(hasSessions ? [{ name: "sessions", label: "Sessions", icon: MonitorSmartphone, component: Sessions }] : []),
    ...(caller.operator ? [{ name: "accounts", label: "Accounts", icon: Contact, component: Accounts }] : []),
    { name: "audit", label: "Audit log", icon: ScrollText, component: AuditLog },
  ];
  return (
    <Sections label="Account" base={paths.account} initial="keys" sections={sections}>
      {(tabs, content) => (
        <>
          <PageHeader title="Account" description={caller.operator ? "Of all accounts and teams" : caller.email} />
          {tabs}
          {content}
        </>
      )}
    </Sections>
  );
}
