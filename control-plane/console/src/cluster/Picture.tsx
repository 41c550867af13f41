// SPDX-License-Identifier: Apache-2.0
import { useCallback, useState, type ReactNode } from "react";
import { plural } from "../lib/format";
import { frameOf, hasLineLabels, layOut, lineBetween, linkWithin, nodePoints, shortNames } from "./geometry";
import type { Disc, Layout, Line, Point } from "./geometry";
import { NodeMark } from "./NodeMark";
import { summarize, type RegionSummary } from "./regions";
import { lookOf, ROLE_LABELS } from "./states";
import { replicaOn, type ClusterNode, type Group, type Region, type Replica } from "./status";

/** SVG cannot size a box to its text, so the width of a character is estimated. */
const CHARACTER_WIDTH = 7.4;
const MERIDIANS = [1, 0.72, 0.38];
const PARALLELS = [-0.55, 0, 0.55];

const at = ({ x, y }: Point): string => `translate(${x} ${y})`;

function Globe({ ring }: { ring: Point }): ReactNode {
  return (
    <g className="cluster-globe">
      {MERIDIANS.map((share) => (
        <ellipse key={share} rx={ring.x * share} ry={ring.y} />
      ))}
      <path d={`M0 ${-ring.y}V${ring.y}`} />
      {PARALLELS.map((share) => {
        const half = ring.x * Math.sqrt(1 - share ** 2);
        return <path key={share} d={`M${-half} ${ring.y * share}H${half}`} />;
      })}
    </g>
  );
}

function ReplicationLine({ line, summary }: { line: Line; summary: RegionSummary }): ReactNode {
  return (
    <g className={`cluster-line tone-${summary.tone} ${summary.isFlowing ? "" : "broken"}`}>
      <path className="track" d={line.path} />
      {summary.isFlowing && <path className="flow" d={line.path} markerEnd={`url(#cluster-arrow-${summary.tone})`} />}
    </g>
  );
}

function LineLabel({ line, summary }: { line: Line; summary: RegionSummary }): ReactNode {
  return (
    <g className={`cluster-pill tone-${summary.tone}`} transform={at(line.middle)}>
      <rect x={-42} y={-12} width={84} height={24} rx={12} />
      <text>{summary.staleness}</text>
    </g>
  );
}

function troubleOf(node: ClusterNode, replica?: Replica): "silent" | "unhealthy" | undefined {
  if (!node.responds) {
    return "silent";
  }
  return lookOf(node, replica).tone === "success" ? undefined : "unhealthy";
}

interface RegionProps {
  region: Region;
  group: Group;
  summary: RegionSummary;
  disc: Disc;
  layout: Layout;
}

function RegionDisc({ region, group, summary, disc, layout }: RegionProps): ReactNode {
  const points = nodePoints(layout, disc, region.nodes.length);
  const labels = shortNames(region.nodes.map((node) => node.name));
  const nodes = region.nodes.map((node, index) => {
    const replica = replicaOn(group, node.name);
    return { node, replica, trouble: troubleOf(node, replica), point: points[index] ?? disc, label: labels[index] };
  });
  const leader = nodes.find(({ node }) => node.name === group.leader && node.responds);
  const nameMax = Math.floor((2 * layout.radius) / CHARACTER_WIDTH);
  const showsStaleness = summary.hasReplicas && !summary.isSource && !hasLineLabels(layout);
  return (
    <g className={`cluster-region ${summary.isSource ? "source" : ""} ${summary.hasReplicas ? "" : "unused"}`}>
      <circle className="disc" cx={disc.x} cy={disc.y} r={layout.radius}>
        <title>{region.name}</title>
      </circle>
      {leader &&
        nodes
          .filter(({ node, replica }) => replica && node.responds && node !== leader.node)
          .map(({ node, point }) => <path key={node.name} d={linkWithin(disc, leader.point, point, nodes.length)} />)}
      {nodes.map(({ node, replica, trouble, point, label }) => (
        <g key={node.name} transform={at(point)}>
          <title>
            {replica
              ? `${node.name}: ${ROLE_LABELS[replica.role]}, ${lookOf(node, replica).label}`
              : `${node.name}: No replica${node.responds ? "" : ", Unreachable"}`}
          </title>
          <NodeMark role={replica?.role} trouble={trouble} radius={layout.nodeRadius} label={label} />
        </g>
      ))}
      <g className="cluster-caption" transform={at(disc.caption)}>
        <text className="name" y={-7}>
          {region.name.length > nameMax ? `${region.name.slice(0, nameMax - 1)}…` : region.name}
        </text>
        {showsStaleness ? (
          <text className={`staleness tone-${summary.tone}`} y={10}>
            {summary.staleness}
          </text>
        ) : (
          <text y={10}>{summary.detail}</text>
        )}
      </g>
    </g>
  );
}

function Drawing({ regions, group, width }: { regions: Region[]; group: Group; width: number }): ReactNode {
  const layout = layOut(regions.length, Math.max(...regions.map((region) => region.nodes.length)), width);
  const frame = frameOf(layout);
  const placed = regions.flatMap((region, index) => {
    const disc = layout.discs[index];
    return disc ? { region, disc, summary: summarize(region, group) } : [];
  });
  const source = placed.find(({ summary }) => summary.isSource);
  const lines = placed.flatMap(({ region, disc, summary }) =>
    source && summary.hasReplicas && !summary.isSource
      ? { name: region.name, summary, line: lineBetween(layout, source.disc, disc) }
      : [],
  );
  const description = [
    `Group ${group.id} in ${plural(regions.length, "region")}`,
    group.leader === undefined ? "It has no leader" : `Its leader is ${group.leader}`,
    ...lines.map(({ name, summary }) => `Staleness in ${name}: ${summary.staleness}`),
  ].join(". ");
  return (
    <svg
      role="img"
      aria-label={description}
      height={frame.height}
      viewBox={`${frame.x} ${frame.y} ${frame.width} ${frame.height}`}
    >
      <defs>
        {["accent", "warning"].map((tone) => (
          <marker
            key={tone}
            id={`cluster-arrow-${tone}`}
            className={`tone-${tone}`}
            orient="auto"
            markerUnits="userSpaceOnUse"
          >
            <path d="M3 0L-7 5.5V-5.5Z" />
          </marker>
        ))}
      </defs>
      {layout.ring && <Globe ring={layout.ring} />}
      {/* Lines that share a stretch are drawn with the healthy ones on top. */}
      {lines
        .toSorted((a, b) => Number(a.summary.tone === "accent") - Number(b.summary.tone === "accent"))
        .map(({ name, ...props }) => (
          <ReplicationLine key={name} {...props} />
        ))}
      {placed.map((props) => (
        <RegionDisc key={props.region.name} {...props} group={group} layout={layout} />
      ))}
      {hasLineLabels(layout) && lines.map(({ name, ...props }) => <LineLabel key={name} {...props} />)}
    </svg>
  );
}

/** The regions and their nodes, with one group's roles and replication. A picture that is not live stands still. */
export function Picture({ regions, group, isLive }: { regions: Region[]; group: Group; isLive: boolean }): ReactNode {
  const [width, setWidth] = useState(0);
  const measure = useCallback((element: HTMLDivElement) => {
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    setWidth(element.clientWidth);
    return () => observer.disconnect();
  }, []);
  return (
    <div className={`cluster-picture ${isLive ? "live" : ""}`} ref={measure}>
      {width > 0 && <Drawing regions={regions} group={group} width={width} />}
    </div>
  );
}
