// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { CircleX, HeartPulse, Info, RefreshCw, TriangleAlert, Wrench } from "lucide-react";
import { Fragment, type ReactNode } from "react";
import { Link } from "wouter";
import { api } from "../api/http";
import { formatTime, plural } from "../lib/format";
import { Button } from "../ui/Button";
import { Card } from "../ui/layout";
import { EmptyState, Notice, QueryView } from "../ui/states";
import { diagnosesOf, splitAtCommands, type Diagnosis, type DoctorReport, type Finding } from "./findings";
import { groupRoute } from "./routes";
import { StateBadge, type Look } from "./states";

const SEVERITY_LOOKS: Record<Finding["severity"], Look> = {
  critical: { label: "Critical", tone: "danger", icon: CircleX },
  warning: { label: "Warning", tone: "warning", icon: TriangleAlert },
  note: { label: "Note", tone: "info", icon: Info },
};

/** One problem, after all the groups and nodes that have it. */
function Problem({ findings }: { findings: Finding[] }): ReactNode {
  const places = findings.filter(({ group, node }) => group || node);
  const [first] = findings;
  return (
    <li className="wrap">
      {places.map(({ group, node }, index) => (
        <Fragment key={index}>
          {group && <Link href={groupRoute(group)}>{group}</Link>}
          {group && node && " on "}
          {node && <strong>{node}</strong>}
          {index === places.length - 1 ? ": " : ", "}
        </Fragment>
      ))}
      {first?.problem}
      {first?.key && (
        <>
          : <bdi className="mono">{first.key}</bdi>
        </>
      )}
    </li>
  );
}

function DiagnosisItem({ diagnosis }: { diagnosis: Diagnosis }): ReactNode {
  return (
    <article className="cluster-diagnosis" aria-label={diagnosis.check}>
      <div className="row">
        <h3 className="mono">{diagnosis.check}</h3>
        <StateBadge look={SEVERITY_LOOKS[diagnosis.severity]} />
      </div>
      <ul>
        {[...diagnosis.byProblem].map(([id, findings]) => (
          <Problem key={id} findings={findings} />
        ))}
      </ul>
      <div className="cluster-remedy">
        <Wrench aria-hidden />
        <p className="grow wrap">
          <span className="visually-hidden">Remedy: </span>
          {splitAtCommands(diagnosis.remedy).map((part, index) =>
            index % 2 === 0 ? part : <code key={index}>{part}</code>,
          )}
        </p>
      </div>
    </article>
  );
}

function describe({ findings, nodes, missing_nodes }: DoctorReport, epochMillis: number): string {
  const problems = findings.filter((finding) => finding.severity !== "note").length;
  const responded = `${nodes - missing_nodes.length} of ${plural(nodes, "node")} responded`;
  return `${plural(problems, "problem")}, ${plural(findings.length - problems, "note")} · ${responded} at ${formatTime(epochMillis)}`;
}

/** Runs once when it opens, and then on request: the checks write to every disk and search for big keys. */
export function DoctorView(): ReactNode {
  const query = useQuery({
    queryKey: ["cluster", "doctor"],
    queryFn: ({ signal }) => api<DoctorReport>("/cluster/doctor", { signal }),
    gcTime: 0,
  });
  return (
    <QueryView query={query} what="the doctor’s findings">
      {(report) => (
        <Card
          title="Findings"
          description={describe(report, query.dataUpdatedAt)}
          actions={
            <Button icon={RefreshCw} isPending={query.isFetching} onPress={() => void query.refetch()}>
              Run again
            </Button>
          }
          isFlush
        >
          {report.findings.length > 0 && report.findings.every(({ severity }) => severity === "note") && (
            <div className="card-body">
              <Notice tone="success">No problems found. The notes below are advice.</Notice>
            </div>
          )}
          {diagnosesOf(report.findings).map((diagnosis) => (
            <DiagnosisItem key={diagnosis.id} diagnosis={diagnosis} />
          ))}
          {report.findings.length === 0 && (
            <EmptyState icon={HeartPulse} title="No problems found">
              Every node checked its replicas, disk, clock, memory and clients. Run the doctor again after a change, or
              before maintenance.
            </EmptyState>
          )}
        </Card>
      )}
    </QueryView>
  );
}
