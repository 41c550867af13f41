// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import type { Replica } from "./status";

interface NodeMarkProps {
  /** Absent if the node has no replica of the group. */
  role?: Replica["role"];
  trouble?: "silent" | "unhealthy";
  radius: number;
  label?: string;
}

const CROWN = "M-4 3V-2.5L-2 -0.3L0 -3.6L2 -0.3L4 -2.5V3Z";
const CROSS = "M-2.5 -2.5L2.5 2.5M2.5 -2.5L-2.5 2.5";
const EXCLAMATION = "M0 -3.2V0.4M0 3.1V3.2";

/** A node, drawn around the origin. Its shape tells its role, and a sign at its corner tells of trouble. */
export function NodeMark({ role, trouble, radius, label }: NodeMarkProps): ReactNode {
  const half = radius - 1.5;
  const sign = `translate(${radius * 0.8} ${-radius * 0.8}) scale(${Math.min(1, radius / 12)})`;
  return (
    <g className={`cluster-node ${role ?? "none"} ${trouble ?? ""}`}>
      {role === "leader" && !trouble && <circle className="halo" r={radius * 1.35} />}
      {role === "learner" ? (
        <rect className="body" x={-half} y={-half} width={2 * half} height={2 * half} rx={radius / 3} />
      ) : (
        <circle className="body" r={radius} />
      )}
      <text>{label}</text>
      {(trouble !== undefined || role === "leader") && (
        <g className="sign" transform={sign}>
          <circle r={7.5} />
          <path d={trouble === undefined ? CROWN : trouble === "silent" ? CROSS : EXCLAMATION} />
        </g>
      )}
    </g>
  );
}

const LEGEND: readonly (Pick<NodeMarkProps, "role" | "trouble"> & { text: string })[] = [
  { role: "leader", text: "Leader" },
  { role: "follower", text: "Follower" },
  { role: "learner", text: "Learner" },
  { text: "No replica" },
  { role: "follower", trouble: "unhealthy", text: "Unhealthy" },
  { role: "follower", trouble: "silent", text: "Unreachable" },
];

export function Legend(): ReactNode {
  return (
    <ul className="cluster-legend" aria-label="Legend">
      {LEGEND.map(({ text, ...mark }) => (
        <li key={text}>
          <svg width={24} height={24} viewBox="-12 -12 24 24" aria-hidden>
            <NodeMark {...mark} radius={8} />
          </svg>
          {text}
        </li>
      ))}
      <li>
        <svg width={24} height={24} aria-hidden className="cluster-line tone-accent">
          <path className="track" d="M2 12H22" />
          <path className="flow" d="M2 12H22" />
        </svg>
        Replication and staleness
      </li>
    </ul>
  );
}
