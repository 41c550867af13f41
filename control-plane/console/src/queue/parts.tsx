// SPDX-License-Identifier: Apache-2.0
import { ArrowLeft } from "lucide-react";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { fromText } from "../lib/bytes";
import { formatDateTime, formatDuration } from "../lib/format";
import { useNow } from "../lib/useNow";
import { BytesText } from "../ui/BytesText";
import { Facts } from "../ui/Facts";
import { Badge, type Tone } from "../ui/layout";
import type { TrackedMessage } from "./types";

const STATES: Record<string, [label: string, tone: Tone] | undefined> = {
  CREATED: ["Published", "neutral"],
  QUEUED: ["In line", "neutral"],
  DELAYED: ["Delayed", "info"],
  READY: ["Ready", "info"],
  ACTIVE: ["Sending", "accent"],
  RETRY: ["Will retry", "warning"],
  RETRYING: ["Retrying", "warning"],
  ERROR: ["Error", "warning"],
  DELIVERED: ["Delivered", "success"],
  FAILED: ["Failed", "danger"],
  CANCEL_REQUESTED: ["Canceling", "neutral"],
  CANCELED: ["Canceled", "neutral"],
  STARTED: ["Running", "accent"],
  PROGRESS: ["Running", "accent"],
  IN_PROGRESS: ["Running", "accent"],
  INPROGRESS: ["Running", "accent"],
  SUCCESS: ["Succeeded", "success"],
  FAIL: ["Failed", "danger"],
};

/** How to show the state of a message, event, tick, run, step or failure function. */
export function lookOf(state: string): { label: string; tone: Tone } {
  const [label, tone] = STATES[state.replace(/^(RUN|STEP|CALLBACK)_/, "")] ?? [state, "neutral"];
  return { label, tone };
}

export function StateBadge({ state }: { state: string }): ReactNode {
  const { label, tone } = lookOf(state);
  return <Badge tone={tone}>{label}</Badge>;
}

/** Tells a message that waits after a failure from one that waits on purpose. */
export function StageBadge({ message: { stage, retried, cancelRequested } }: { message: TrackedMessage }): ReactNode {
  if (cancelRequested && ["QUEUED", "DELAYED", "READY", "ACTIVE"].includes(stage)) {
    return <StateBadge state="CANCEL_REQUESTED" />;
  }
  return <StateBadge state={retried > 0 && ["DELAYED", "READY"].includes(stage) ? "RETRYING" : stage} />;
}

export function StatusBadge({ status }: { status: number }): ReactNode {
  return (
    <Badge tone={status >= 200 && status < 300 ? "success" : "danger"}>
      {status === 0 ? "No response" : `HTTP ${status}`}
    </Badge>
  );
}

/** A time relative to now, with the date as its tooltip. */
export function When({ time }: { time: number }): ReactNode {
  const ahead = Math.round((time - useNow()) / 1000) * 1000;
  const distance = formatDuration(Math.abs(ahead));
  const text = ahead > 0 ? `in ${distance}` : `${distance} ago`;
  return <span title={formatDateTime(time)}>{Math.abs(ahead) <= 1000 ? "now" : text}</span>;
}

/** One line of users' text, with anything invisible escaped. */
export function UserText({ text, max = 4096 }: { text: string; max?: number }): ReactNode {
  return <BytesText bytes={fromText(text.slice(0, max + 1))} max={max} />;
}

/** The facts that have a value. */
export function KnownFacts({ facts }: { facts: Record<string, ReactNode> }): ReactNode {
  const known = Object.entries(facts).filter(([, value]) => value !== undefined && value !== false);
  return (
    known.length > 0 && (
      <div className="queue-facts">
        <Facts facts={known} />
      </div>
    )
  );
}

/** For {@link KnownFacts}. */
export const textFact = (text?: string): ReactNode => text && <UserText text={text} />;
export const timeFact = (time?: number): ReactNode => time && formatDateTime(time);

export function BackLink({ href, children }: { href: string; children: ReactNode }): ReactNode {
  return (
    <Link href={href} className="queue-back">
      <ArrowLeft aria-hidden />
      {children}
    </Link>
  );
}

interface SubjectProps {
  /** Where the title leads within the console. A destination is never a link to itself. */
  href?: string;
  title: string;
  details?: readonly (string | undefined)[];
}

/** The cell that names a row. It takes the width that the others leave. */
export function Subject({ href, title, details = [] }: SubjectProps): ReactNode {
  const text = <UserText text={title} max={256} />;
  const detail = details.filter(Boolean).join(" · ");
  return (
    <th scope="row" className="queue-subject">
      {href === undefined ? (
        <div className="truncate">{text}</div>
      ) : (
        <Link href={href} className="truncate">
          {text}
        </Link>
      )}
      {detail && (
        <div className="muted small truncate">
          <UserText text={detail} max={256} />
        </div>
      )}
    </th>
  );
}

export function ActionsHeader(): ReactNode {
  return (
    <th>
      <span className="visually-hidden">Actions</span>
    </th>
  );
}
