// SPDX-License-Identifier: Apache-2.0
/** Places regions and nodes in the picture. All lengths are CSS pixels, so that text has one size at any width. */

export interface Point {
  x: number;
  y: number;
}

export interface Disc extends Point {
  /** The middle of its caption. */
  caption: Point;
}

export interface Layout {
  width: number;
  /** Of every region's disc. */
  radius: number;
  nodeRadius: number;
  discs: Disc[];
  /** The radii of the ring through the discs. Absent if the width only allows two columns. */
  ring?: Point;
}

/** A replication line from the edge of one disc to the edge of another. */
export interface Line {
  path: string;
  middle: Point;
}

export const CAPTION_HEIGHT = 44;

const MARGIN = 4;
const RING_WIDTH_MAX = 660;
const RING_HEIGHT_MIN = 260;
const RING_HEIGHT_MAX = 680;
/** The free space between two regions, which a line and its arrow need. */
const GAP = 36;
/** The same for a line that has a label. */
const LABELLED_GAP = 96;
const LABELLED_REGIONS_MAX = 4;
const STRAIGHT_LINK_NODES_MAX = 6;

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

function along(from: Point, to: Point, share: number): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** Points evenly around the origin, clockwise and symmetric, the first at the top or to the left of it. */
function around(count: number, radii: Point): Point[] {
  if (count === 1) {
    return [{ x: 0, y: 0 }];
  }
  const start = -Math.PI / 2 - (count % 2 === 0 ? Math.PI / count : 0);
  return Array.from({ length: count }, (_, index) => {
    const angle = start + (2 * Math.PI * index) / count;
    return { x: radii.x * Math.cos(angle), y: radii.y * Math.sin(angle) };
  });
}

/** A caption is on the outer side of its disc, away from the lines. */
function discAt(center: Point, radius: number, isCaptionBelow: boolean): Disc {
  const offset = radius + CAPTION_HEIGHT / 2;
  return { ...center, caption: { x: center.x, y: center.y + (isCaptionBelow ? offset : -offset) } };
}

function areApart(a: Disc, b: Disc, radius: number, gap: number): boolean {
  const covers = ({ caption }: Disc, disc: Disc): boolean =>
    Math.abs(caption.x - disc.x) < 2 * radius && Math.abs(caption.y - disc.y) < radius + CAPTION_HEIGHT / 2;
  return distance(a, b) >= 2 * radius + gap && !covers(a, b) && !covers(b, a);
}

/** Whether the lines have room for the staleness; otherwise the captions show it. */
export function hasLineLabels(layout: Layout): boolean {
  return layout.ring !== undefined && layout.discs.length <= LABELLED_REGIONS_MAX;
}

/** The flattest ring on which nothing overlaps. */
function onRing(regions: number, width: number, radius: number): Pick<Layout, "discs" | "ring"> | undefined {
  const gap = regions <= LABELLED_REGIONS_MAX ? LABELLED_GAP : GAP;
  const room = Math.min(RING_WIDTH_MAX, width - 2 * (MARGIN + (regions === 1 ? 0 : radius)));
  // A single region lies inside the ring, and so does its caption.
  const heightMin = regions === 1 ? 2 * (radius + CAPTION_HEIGHT) + GAP : RING_HEIGHT_MIN;
  for (let height = heightMin; height <= RING_HEIGHT_MAX; height += 10) {
    const ring = { x: Math.min(room / 2, height), y: height / 2 };
    const discs = around(regions, ring).map((at) => discAt(at, radius, at.y > -1));
    if (discs.every((a, index) => discs.slice(0, index).every((b) => areApart(a, b, radius, gap)))) {
      return { ring, discs };
    }
  }
  return undefined;
}

/** The origin is the middle of the ring, or the top of the space between the columns. */
export function layOut(regions: number, nodesMax: number, width: number): Layout {
  const wanted = regions === 1 ? 96 : nodesMax <= 4 ? 66 : nodesMax <= 7 ? 72 : 84;
  const onOneRing = onRing(regions, width, wanted);
  const radius = onOneRing ? wanted : Math.min(wanted, (width - GAP) / 4 - MARGIN / 2);
  // The largest nodes that fit side by side along the disc's edge, with room between them.
  const half = Math.sin(Math.PI / Math.max(nodesMax, 2));
  const nodeRadius = Math.min(regions === 1 ? 20 : 17, ((radius - 10) * half - 2) / (1 + half));
  if (onOneRing) {
    return { ...onOneRing, width, radius, nodeRadius };
  }
  const rowHeight = 2 * radius + CAPTION_HEIGHT + 12;
  const x = Math.min(width / 2 - MARGIN - radius, radius + 2 * GAP);
  const discs = Array.from({ length: regions }, (_, index) =>
    discAt({ x: index % 2 === 0 ? -x : x, y: Math.floor(index / 2) * rowHeight + radius }, radius, true),
  );
  return { width, radius, nodeRadius, discs };
}

/** The SVG's `viewBox`. */
export function frameOf(layout: Layout): Point & { width: number; height: number } {
  const tops = layout.discs.map((disc) => Math.min(disc.y - layout.radius, disc.caption.y - CAPTION_HEIGHT / 2));
  const bottoms = layout.discs.map((disc) => Math.max(disc.y + layout.radius, disc.caption.y + CAPTION_HEIGHT / 2));
  const ringRadius = layout.ring?.y ?? 0;
  const y = Math.min(-ringRadius, ...tops) - MARGIN;
  return { x: -layout.width / 2, y, width: layout.width, height: Math.max(ringRadius, ...bottoms) + MARGIN - y };
}

/** The centres of a region's nodes. */
export function nodePoints(layout: Layout, disc: Disc, nodes: number): Point[] {
  const orbit = Math.min(layout.radius - layout.nodeRadius - 10, layout.radius * (0.35 + nodes * 0.05));
  return around(nodes, { x: orbit, y: orbit }).map((at) => ({ x: disc.x + at.x, y: disc.y + at.y }));
}

const text = (...points: Point[]): string => points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join(" ");

/** The path between two nodes of a region. Among many nodes it bends inwards, to pass the neighbours. */
export function linkWithin(disc: Disc, from: Point, to: Point, nodes: number): string {
  return nodes <= STRAIGHT_LINK_NODES_MAX ? `M${text(from)}L${text(to)}` : `M${text(from)}Q${text(disc, to)}`;
}

/** On a ring the line bends towards the middle; between columns it follows the space that separates them. */
export function lineBetween(layout: Layout, from: Disc, to: Disc): Line {
  const edge = (disc: Disc, towards: Point, clearance: number): Point =>
    along(disc, towards, (layout.radius + clearance) / distance(disc, towards));
  if (layout.ring) {
    const bend = along(along(from, to, 0.5), { x: 0, y: 0 }, hasLineLabels(layout) ? 0.3 : 0.6);
    const [start, end] = [edge(from, bend, 0), edge(to, bend, 4)];
    return { path: `M${text(start)}Q${text(bend, end)}`, middle: along(along(start, end, 0.5), bend, 0.5) };
  }
  const [out, into] = [
    { x: 0, y: from.y },
    { x: 0, y: to.y },
  ];
  const [start, end] = [edge(from, out, 0), edge(to, into, 4)];
  const turn = Math.sign(to.y - from.y) * 12;
  const [first, second] = [
    { x: 0, y: from.y + turn },
    { x: 0, y: to.y - turn },
  ];
  return {
    path: `M${text(start)}Q${text(out, first)}L${text(second)}Q${text(into, end)}`,
    middle: along(out, into, 0.5),
  };
}

/** Short labels that tell a region's nodes apart: the ends of their names, or else their positions. */
export function shortNames(names: readonly string[]): string[] {
  const ends = names.map((name) => /(\d{1,3}|(?<![a-z])[a-z]{1,2})$/i.exec(name)?.[0] ?? name.slice(0, 2));
  return new Set(ends).size === names.length ? ends : names.map((_, index) => `#${index + 1}`);
}
