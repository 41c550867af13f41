// SPDX-License-Identifier: Apache-2.0
import {
  Bell,
  ChevronRight,
  Code,
  Ellipsis,
  Flag,
  Globe,
  Hourglass,
  Moon,
  Webhook,
  Workflow,
  type LucideIcon,
} from "lucide-react";
import { useMemo, useState, type ReactNode } from "react";
import { formatDuration, plural } from "../lib/format";
import { Badge, Card, type Tone } from "../ui/layout";
import { lookOf, UserText } from "./parts";
import { scaleOf, spansOf, type Scale, type Span } from "./spans";
import { StepDetails } from "./StepDetails";
import "./timeline.css";
import type { Run, Step } from "./types";

interface Kind {
  label: string;
  icon: LucideIcon;
  /** Present if the run is idle during such a step: its state meanwhile. */
  idle?: string;
}

const SLEEP: Kind = { label: "sleep", icon: Moon, idle: "Sleeping" };
const KINDS: Record<string, Kind | undefined> = {
  Initial: { label: "start", icon: Flag },
  Run: { label: "run", icon: Code },
  SleepFor: SLEEP,
  SleepUntil: SLEEP,
  Call: { label: "call", icon: Globe },
  Wait: { label: "wait", icon: Hourglass, idle: "Waiting" },
  Notify: { label: "notify", icon: Bell },
  Invoke: { label: "invoke", icon: Workflow },
  CreateWebhook: { label: "webhook", icon: Webhook },
  WaitForWebhook: { label: "webhook", icon: Webhook, idle: "Waiting" },
};

const percent = (share: number): string => `${(100 * share).toFixed(2)}%`;

function statusOf(step: Step, { idle }: Kind): { label: string; tone: Tone } {
  if (step.waitTimeout) {
    return { label: "Timed out", tone: "warning" };
  }
  if (step.state === "STEP_SUCCESS" && step.errors) {
    return { label: `After ${plural(step.errors.length, "error")}`, tone: "success" };
  }
  return idle && step.state === "STEP_PROGRESS" ? { label: idle, tone: "info" } : lookOf(step.state);
}

function Track({ span, scale, isIdle }: { span: Span; scale: Scale; isIdle: boolean }): ReactNode {
  const from = scale.at(span.start);
  const to = scale.at(span.end);
  return (
    <span className="timeline-track" aria-hidden>
      <span
        className={isIdle ? "timeline-bar idle" : "timeline-bar"}
        style={{ left: percent(from), width: percent(to - from) }}
      />
      {scale.breaks
        .filter((at) => at > from && at < to)
        .map((at) => (
          <span key={at} className="timeline-break" style={{ left: percent(at) }} />
        ))}
      {span.step.errors?.map(({ time }, i) => (
        <span key={i} className="timeline-error" style={{ left: percent(scale.at(time)) }} />
      ))}
    </span>
  );
}

function Row({ span, scale }: { span: Span; scale: Scale }): ReactNode {
  const { step } = span;
  const kind = KINDS[step.stepType ?? ""] ?? { label: "", icon: Ellipsis };
  const { label, tone } = statusOf(step, kind);
  const [chosen, setChosen] = useState<boolean>();
  const isOpen = chosen ?? ["STEP_FAILED", "STEP_RETRY"].includes(step.state);
  return (
    <li>
      <button
        type="button"
        className={`timeline-row tone-${tone}`}
        aria-expanded={isOpen}
        onClick={() => setChosen(!isOpen)}
      >
        <span className="timeline-name">
          <ChevronRight aria-hidden className="timeline-toggle" />
          <span className="timeline-icon">
            <kind.icon aria-hidden />
          </span>
          <span className="truncate">
            {step.stepName === undefined ? <i>Next step</i> : <UserText text={step.stepName} max={256} />}
          </span>{" "}
          <span className="muted small wide-only">{kind.label}</span>
        </span>
        <Track span={span} scale={scale} isIdle={kind.idle !== undefined} />
        <span className="timeline-duration">{span.end > span.start && formatDuration(span.end - span.start)}</span>
        <span className="timeline-state">
          <Badge tone={tone}>{label}</Badge>
        </span>
      </button>
      {isOpen && <StepDetails span={span} />}
    </li>
  );
}

/** A run's steps as bars on a common time axis. */
export function Timeline({ run, now }: { run: Run; now: number }): ReactNode {
  const groups = useMemo(() => spansOf(run, now), [run, now]);
  const scale = useMemo(() => scaleOf(groups.flatMap(({ spans }) => spans)), [groups]);
  const hint = scale.breaks.length > 0 ? " A gap in a bar marks time that is not to scale." : "";
  return (
    <Card title="Timeline" description={`Open a step for its result and errors.${hint}`} isFlush>
      <div className="timeline-row timeline-head muted small" aria-hidden>
        <span>Step</span>
        <span className="timeline-axis">
          <span>0</span>
          <span>{formatDuration(scale.end - scale.start)}</span>
        </span>
        <span className="timeline-duration">Duration</span>
        <span>State</span>
      </div>
      <ol className="timeline" aria-label="Steps">
        {groups.map(({ isParallel, spans }, i) => {
          const rows = spans.map((span, j) => <Row key={`${i} ${j}`} span={span} scale={scale} />);
          return isParallel ? (
            <li key={i} className="timeline-parallel">
              <span className="small">{plural(spans.length, "step")} in parallel</span>
              <ul>{rows}</ul>
            </li>
          ) : (
            rows
          );
        })}
      </ol>
    </Card>
  );
}
