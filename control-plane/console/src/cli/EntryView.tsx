// SPDX-License-Identifier: Apache-2.0
import { ChevronRight, ChevronsDown, Download, Server } from "lucide-react";
import { memo, useMemo, useState, type ReactNode } from "react";
import { Link } from "wouter";
import { RedisError, type Reply } from "../api/resp";
import { download } from "../lib/download";
import { formatBytes, formatDuration, plural } from "../lib/format";
import { paths } from "../lib/paths";
import { Button } from "../ui/Button";
import { Badge } from "../ui/layout";
import { Notice } from "../ui/states";
import type { Docs } from "./docs";
import type { Entry, Origin } from "./entries";
import { Help } from "./Help";
import { formatReply, UNLIMITED, type Limits } from "./replies";

const FIRST_LIMITS: Limits = { lines: 100, chars: 4096 };
/** "Show more" multiplies the limits by this factor, twice at most. */
const GROWTH = 8;
const SCALE_MAX = GROWTH * GROWTH;

/** A string is saved with its exact bytes, and any other reply as it is displayed. */
function save(reply: Reply): void {
  if (reply instanceof Uint8Array) {
    download("reply.bin", [reply]);
  } else {
    download("reply.txt", [formatReply(reply, UNLIMITED).text, "\n"]);
  }
}

function extentOf(reply: Reply): string {
  if (Array.isArray(reply)) {
    return plural(reply.length, "item");
  }
  return reply instanceof Uint8Array ? formatBytes(reply.length) : "more";
}

function ReplyText({ reply, isReport }: { reply: Reply; isReport?: boolean }): ReactNode {
  const [scale, setScale] = useState(1);
  const { text, isCut } = useMemo(
    () => formatReply(reply, { lines: FIRST_LIMITS.lines * scale, chars: FIRST_LIMITS.chars * scale }, isReport),
    [reply, scale, isReport],
  );
  return (
    <>
      <pre className={reply instanceof RedisError ? "cli-reply cli-error wrap" : "cli-reply wrap"}>
        {text}
        {isCut && "…"}
      </pre>
      {isCut && (
        <div className="row">
          <span className="muted small">Shortened. The reply has {extentOf(reply)}.</span>
          {scale < SCALE_MAX && (
            <Button size="sm" icon={ChevronsDown} onPress={() => setScale(scale * GROWTH)}>
              Show more
            </Button>
          )}
          <Button size="sm" icon={Download} onPress={() => save(reply)}>
            Download
          </Button>
        </div>
      )}
    </>
  );
}

function stalenessText(millis: number): string {
  if (millis < 0) {
    return "staleness unknown";
  }
  return millis === 0 ? "up to date" : `≤ ${formatDuration(millis)} stale`;
}

/** Only a read has a level and a staleness. */
function OriginView({ origin }: { origin: Origin }): ReactNode {
  const { servedBy, consistency, stalenessMillis, elapsedMillis } = origin;
  return (
    <div className="cli-origin row muted small">
      {servedBy && (
        <span className="cli-node" title={`Served by ${servedBy}`}>
          <Server aria-hidden />
          <span className="visually-hidden">Served by </span>
          {servedBy.slice(servedBy.indexOf("/") + 1)}
        </span>
      )}
      {consistency && <Badge tone="accent">{consistency}</Badge>}
      {stalenessMillis !== undefined && (
        <Badge tone={stalenessMillis === 0 ? "success" : "neutral"}>{stalenessText(stalenessMillis)}</Badge>
      )}
      <span className="cli-time" title="Round trip from this browser">
        {formatDuration(elapsedMillis)}
      </span>
    </div>
  );
}

interface EntryProps {
  entry: Entry;
  databaseId: string;
  docs?: Docs;
}

function OutcomeView({ entry: { outcome }, databaseId, docs }: EntryProps): ReactNode {
  switch (outcome.kind) {
    case "running":
      return (
        <p className="row muted" aria-hidden>
          <span className="spinner" />
          Waiting for the reply…
        </p>
      );
    case "reply":
      return (
        <>
          <ReplyText reply={outcome.reply} isReport={outcome.isReport} />
          {outcome.note && <p className="muted small">{outcome.note}</p>}
        </>
      );
    case "help":
      return <Help docs={docs} topic={outcome.topic} />;
    case "notice":
      return (
        <Notice tone={outcome.tone}>
          {outcome.text}{" "}
          {outcome.link && (
            <Link href={paths.database(databaseId, outcome.link.tab) + outcome.link.view}>{outcome.link.label}</Link>
          )}
        </Notice>
      );
  }
}

/** A command and its outcome. */
export const EntryView = memo(function EntryView(props: EntryProps): ReactNode {
  const { text, outcome } = props.entry;
  return (
    <div className="cli-entry">
      <ChevronRight aria-hidden />
      <code className="cli-command wrap">{text}</code>
      <div className="cli-outcome">
        <OutcomeView {...props} />
      </div>
      {outcome.kind === "reply" && outcome.origin && <OriginView origin={outcome.origin} />}
    </div>
  );
});
