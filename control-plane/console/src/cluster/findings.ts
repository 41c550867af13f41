// SPDX-License-Identifier: Apache-2.0
export interface Finding {
  severity: "critical" | "warning" | "note";
  check: string;
  group: string;
  node: string;
  problem: string;
  remedy: string;
  key: string;
}

/** The result of `GET /v2/cluster/doctor`. */
export interface DoctorReport {
  findings: Finding[];
  nodes: number;
  missing_nodes: string[];
}

/** Findings that have the same remedy, so that it is shown once. */
export interface Diagnosis extends Pick<Finding, "severity" | "check" | "remedy"> {
  id: string;
  /** Those that differ only in their group and node are together. */
  byProblem: Map<string, Finding[]>;
}

/** Keeps the order of the findings, which is worst first. */
export function diagnosesOf(findings: readonly Finding[]): Diagnosis[] {
  const diagnoses = new Map<string, Diagnosis>();
  for (const finding of findings) {
    const { severity, check, remedy } = finding;
    const id = `${severity} ${check} ${remedy}`;
    const diagnosis: Diagnosis = diagnoses.get(id) ?? { id, severity, check, remedy, byProblem: new Map() };
    const problem = `${finding.problem} ${finding.key}`;
    diagnosis.byProblem.set(problem, [...(diagnosis.byProblem.get(problem) ?? []), finding]);
    diagnoses.set(id, diagnosis);
  }
  return [...diagnoses.values()];
}

/** Splits a remedy at the commands that it quotes, which are the parts at odd positions. */
export function splitAtCommands(remedy: string): string[] {
  return remedy.split(/'((?:bin\/)?meridian [^']+)'/);
}
