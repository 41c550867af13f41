// SPDX-License-Identifier: Apache-2.0
import type { Run, Step } from "./types";

/** The time that a step took, or has taken so far. */
export interface Span {
  step: Step;
  start: number;
  end: number;
}

export interface SpanGroup {
  isParallel: boolean;
  spans: Span[];
}

/** Whether the server knows when the step began. It hears of any other only once that has finished. */
function hasOwnStart(step: Step): boolean {
  return (step.sleepUntil ?? step.callUrl ?? step.waitEventId ?? step.invokedWorkflowRunId) !== undefined;
}

export function spansOf(run: Run, now: number): SpanGroup[] {
  let previousEnd = run.workflowRunCreatedAt;
  return (run.steps ?? []).map(({ type, steps }) => {
    const isParallel = type === "parallel";
    const spans = steps.map((step) => {
      const reported = isParallel || hasOwnStart(step) ? step.createdAt : undefined;
      const end = step.completedAt ?? run.workflowRunCompletedAt ?? now;
      // The steps that a resumed run has kept are older than the run.
      const start = Math.min(reported ?? previousEnd, step.completedAt ?? Infinity);
      return { step, start, end: Math.max(start, end) };
    });
    previousEnd = Math.max(...spans.map(({ end }) => end));
    return { isParallel, spans };
  });
}

/** Maps times to positions. It is linear, except that it shortens long intervals in which no step starts or ends. */
export interface Scale {
  start: number;
  end: number;
  /** From 0 to 1. */
  at: (time: number) => number;
  /** The positions of the middles of the shortened intervals. */
  breaks: number[];
}

/** Otherwise a sleep of three days would leave no room for the steps around it. */
const LONG_INTERVAL_MEDIANS = 10;
const LONG_INTERVAL_MILLIS_MIN = 1000;

export function scaleOf(spans: readonly Span[]): Scale {
  const times = [...new Set(spans.flatMap(({ start, end }) => [start, end]))].sort((a, b) => a - b);
  const lengths = times.slice(1).map((time, i) => time - (times[i] ?? time));
  const median = lengths.toSorted((a, b) => a - b)[Math.floor((lengths.length - 1) / 2)] ?? 0;
  const widthMax = Math.max(LONG_INTERVAL_MILLIS_MIN, LONG_INTERVAL_MEDIANS * median);
  let total = 0;
  const intervals = lengths.map((length, i) => {
    const interval = { from: times[i] ?? 0, length, left: total, width: Math.min(length, widthMax) };
    total += interval.width;
    return interval;
  });
  return {
    start: times[0] ?? 0,
    end: times.at(-1) ?? 0,
    at: (time) => {
      const interval = intervals.findLast(({ from }) => from <= time);
      return interval
        ? (interval.left + interval.width * Math.min(1, (time - interval.from) / interval.length)) / total
        : 0;
    },
    breaks: intervals
      .filter(({ length, width }) => width < length)
      .map(({ left, width }) => (left + width / 2) / total),
  };
}
