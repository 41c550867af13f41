// SPDX-License-Identifier: Apache-2.0
import { Workflow } from "lucide-react";
import type { ReactNode } from "react";
import { formatDuration } from "../lib/format";
import { Card } from "../ui/layout";
import { EmptyState } from "../ui/states";
import { useAddresses } from "./addresses";
import { ListTable, useFilters, useList } from "./lists";
import { StateBadge, Subject, When } from "./parts";
import type { Run } from "./types";

const FIELDS = [
  { value: "workflowUrl", label: "URL" },
  { value: "path", label: "Path" },
  { value: "workflowRunId", label: "Run id" },
  { value: "label", label: "Label" },
  { value: "flowControlKey", label: "Flow-control key" },
] as const;

const STATES = { parameter: "state", values: ["RUN_STARTED", "RUN_SUCCESS", "RUN_FAILED", "RUN_CANCELED"] };

export function durationOf({ workflowRunCreatedAt: start, workflowRunCompletedAt: end }: Run): string | undefined {
  return end === undefined ? undefined : formatDuration(Math.max(0, end - start));
}

export function Runs(): ReactNode {
  const addresses = useAddresses();
  const { parameters, isFiltered, controls } = useFilters(FIELDS, STATES);
  const list = useList<Run>("/workflows/logs", "runs", { ...parameters, steps: "false" });
  return (
    <Card title="Workflow runs" description="Newest first. Open a run to see its steps." isFlush>
      <div className="row queue-toolbar">{controls}</div>
      <ListTable
        list={list}
        label="Workflow runs"
        isFiltered={isFiltered}
        empty={
          <EmptyState icon={Workflow} title="No workflow runs">
            Serve a function with @upstash/workflow, and trigger it. The overview has a snippet.
          </EmptyState>
        }
        head={
          <>
            <th>Run</th>
            <th>State</th>
            <th className="number wide-only">Duration</th>
            <th className="number wide-only">Started</th>
          </>
        }
        row={(run, i) => (
          <tr key={`${run.workflowRunId} ${i}`}>
            <Subject
              href={addresses.run(run)}
              title={run.workflowRunId}
              details={[run.workflowUrl, ...(run.labels ?? [])]}
            />
            <td>
              <StateBadge state={run.workflowState} />
            </td>
            <td className="number wide-only">{durationOf(run) ?? "–"}</td>
            <td className="number wide-only">
              <When time={run.workflowRunCreatedAt} />
            </td>
          </tr>
        )}
      />
    </Card>
  );
}
