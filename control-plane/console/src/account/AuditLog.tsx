// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { ScrollText } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { ownerLabel } from "../databases/DatabaseTable";
import { FilterField } from "../ui/FilterField";
import { Card } from "../ui/layout";
import { listQuery } from "./api";
import { formatSeconds, List, type Column } from "./parts";

interface Entry {
  log_id: string;
  customer_id: string;
  actor: string;
  timestamp: number;
  action_string: string;
  secondary_entity: string;
  readable_format: string;
  ip: string;
}

const COLUMNS: Column<Entry>[] = [
  { title: "Time", cell: ({ timestamp }) => formatSeconds(timestamp) },
  { title: "Change", cell: (entry) => entry.action_string },
  { title: "Of", cell: (entry) => <bdi>{entry.secondary_entity}</bdi> },
  { title: "By", cell: ({ actor }) => actor.replace(/^account /, "") },
  { title: "From", cell: ({ ip }) => ip, isWideOnly: true },
];
const OWNER: Column<Entry> = { title: "Owner", cell: (entry) => ownerLabel(entry.customer_id), isWideOnly: true };

export function AuditLog(): ReactNode {
  const { operator } = useCaller();
  const query = useQuery(listQuery<Entry>("/auditlogs"));
  const [filter, setFilter] = useState("");
  return (
    <Card
      title="Audit log"
      description="The latest changes, for up to 90 days."
      actions={<FilterField label="Filter the log" value={filter} onChange={setFilter} />}
      isFlush
    >
      <List
        query={query}
        what="changes"
        icon={ScrollText}
        idOf={(entry) => entry.log_id}
        filter={(entry) => entry.readable_format.toLowerCase().includes(filter.trim().toLowerCase())}
        columns={operator ? [...COLUMNS, OWNER] : COLUMNS}
      />
    </Card>
  );
}
