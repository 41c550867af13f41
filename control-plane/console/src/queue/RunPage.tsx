// SPDX-License-Identifier: Apache-2.0
import { Ban, Play, RotateCcw, SearchX, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { Card } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { ConfirmButton } from "./actions";
import { runOf, useAddresses } from "./addresses";
import { BackLink, KnownFacts, StateBadge, textFact, timeFact, UserText } from "./parts";
import { Payload } from "./Payload";
import { LIVE_REFRESH_MILLIS, REFRESH_MILLIS, segment, useQueueQuery, type QueueClient } from "./QueueClient";
import { durationOf } from "./Runs";
import { Timeline } from "./Timeline";
import type { Run } from "./types";

/** Each refresh reads all results again, so a run with more is polled rarely. */
const SMALL_RUN_CHARS = 256 * 1024;
const LARGE_REFRESH_MILLIS = 30_000;

function RunActions({ run: { workflowRunId, workflowState, dlqId } }: { run: Run }): ReactNode {
  const addresses = useAddresses();
  const [, navigate] = useLocation();
  if (dlqId === undefined) {
    return (
      workflowState === "RUN_STARTED" && (
        <ConfirmButton
          label="Cancel run"
          icon={Ban}
          question="Cancel this run?"
          change={(queue) => queue.delete(`/workflows/runs/${segment(workflowRunId)}`).then(() => "Canceled the run")}
        >
          No further step starts, and the run cannot be resumed. A step that is running may still finish.
        </ConfirmButton>
      )
    );
  }
  // Either uses up the dead letter, so a repeated request starts no second run.
  const revive = (how: "resume" | "restart") => async (queue: QueueClient) => {
    const started = await queue.post<{ workflowRunId: string; workflowCreatedAt: number }>(
      `/workflows/dlq/${how}/${segment(dlqId)}`,
    );
    navigate(addresses.run({ ...started, workflowRunCreatedAt: started.workflowCreatedAt }));
    return "Started a new run";
  };
  return (
    <>
      <ConfirmButton
        label="Resume run"
        icon={Play}
        isPrimary
        isHarmless
        question="Resume this run?"
        change={revive("resume")}
      >
        A new run keeps the results so far, and continues with the step that failed.
      </ConfirmButton>
      <ConfirmButton
        label="Restart run"
        icon={RotateCcw}
        isHarmless
        question="Restart this run?"
        change={revive("restart")}
      >
        A new run starts with the same payload, and repeats every step, also those that succeeded.
      </ConfirmButton>
      <ConfirmButton
        label="Discard"
        icon={Trash2}
        question="Discard this failed run?"
        change={(queue) => queue.delete(`/workflows/dlq/${segment(dlqId)}`).then(() => "Discarded the run")}
      >
        It leaves the dead-letter queue, and cannot be resumed or restarted afterwards.
      </ConfirmButton>
    </>
  );
}

function Details({ run, readAt }: { run: Run; readAt: number }): ReactNode {
  const addresses = useAddresses();
  return (
    <>
      <Card
        title={
          <span className="row queue-title">
            <span className="wrap">
              <UserText text={run.workflowRunId} />
            </span>
            <StateBadge state={run.workflowState} />
          </span>
        }
        description={<span className="wrap">{textFact(run.workflowUrl)}</span>}
        actions={<RunActions run={run} />}
      >
        <KnownFacts
          facts={{
            Started: timeFact(run.workflowRunCreatedAt),
            Duration: durationOf(run),
            Labels: textFact(run.labels?.join(", ")),
            "Flow-control key": textFact(run.flowControlKey),
            "Invoked by": run.invoker && (
              <Link href={addresses.run(run.invoker)}>{textFact(run.invoker.workflowRunId)}</Link>
            ),
            "Failure function": run.failureFunction && <StateBadge state={run.failureFunction.state} />,
          }}
        />
        <Payload title="Result of the run" text={run.workflowRunResponse} />
      </Card>
      <Timeline run={run} now={readAt} />
    </>
  );
}

function refreshMillisOf(run?: Run | null): number | false {
  if (!run) {
    return run === undefined && REFRESH_MILLIS;
  }
  if (run.workflowState !== "RUN_STARTED" && run.failureFunction?.state !== "CALLBACK_INPROGRESS") {
    return false;
  }
  return JSON.stringify(run).length > SMALL_RUN_CHARS ? LARGE_REFRESH_MILLIS : LIVE_REFRESH_MILLIS;
}

export function RunPage({ id }: { id: string }): ReactNode {
  const { base } = useAddresses();
  const query = useQueueQuery<Run | null>(
    ["run", id],
    async (queue, signal) => {
      const wanted = runOf(id);
      if (wanted === undefined) {
        return null;
      }
      const filters = { workflowRunId: wanted.workflowRunId, workflowCreatedAt: wanted.workflowRunCreatedAt, count: 1 };
      return (await queue.page<Run>("/workflows/logs", "runs", filters, signal)).items[0] ?? null;
    },
    refreshMillisOf,
  );
  return (
    <>
      <BackLink href={`${base}/workflows`}>All runs</BackLink>
      <QueryView query={query} what="the run">
        {(run) =>
          run === null ? (
            <EmptyState icon={SearchX} title="No such run">
              It may have finished and left the log.
            </EmptyState>
          ) : (
            <Details run={run} readAt={query.dataUpdatedAt} />
          )
        }
      </QueryView>
    </>
  );
}
