// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatDateTime } from "../lib/format";
import { useAddresses } from "./addresses";
import { KnownFacts, StatusBadge, textFact, timeFact, UserText } from "./parts";
import { HeaderList, Payload } from "./Payload";
import type { Span } from "./spans";
import { readableError } from "./stepErrors";

export function StepDetails({ span: { step, start } }: { span: Span }): ReactNode {
  const addresses = useAddresses();
  const { invokedWorkflowRunId: workflowRunId, invokedWorkflowCreatedAt: workflowRunCreatedAt = 0 } = step;
  return (
    <div className="stack timeline-details">
      <KnownFacts
        facts={{
          Started: timeFact(start),
          Finished: timeFact(step.completedAt),
          "Sleeps until": step.completedAt === undefined && timeFact(step.sleepUntil),
          Event: textFact(step.waitEventId),
          [step.waitTimeout ? "Timed out" : "Times out"]:
            (step.waitTimeout || step.completedAt === undefined) && timeFact(step.waitTimeoutDeadline),
          Request: textFact(step.callUrl && `${step.callMethod} ${step.callUrl}`),
          Response: step.callResponseStatus !== undefined && <StatusBadge status={step.callResponseStatus} />,
          "Invoked workflow": textFact(step.invokedWorkflowUrl),
          "Invoked run": workflowRunId && (
            <Link href={addresses.run({ workflowRunId, workflowRunCreatedAt })}>{textFact(workflowRunId)}</Link>
          ),
        }}
      />
      {step.errors?.map((error, i) => (
        <div key={i} className="field">
          <div className="row">
            <StatusBadge status={error.status} />
            <span className="muted small">{formatDateTime(error.time)}</span>
            {error.error !== `status ${error.status}` && (
              <span className="wrap">
                <UserText text={error.error} />
              </span>
            )}
          </div>
          <Payload title="Error" text={readableError(error.body)} />
        </div>
      ))}
      <HeaderList title="Headers" headers={step.callHeaders ?? step.headers} />
      <Payload title="Request body" text={step.callBody} />
      {step.callResponseBody === undefined ? (
        <Payload title={step.stepType === "Initial" ? "Payload" : "Result"} text={step.out} />
      ) : (
        <Payload title="Response body" text={step.callResponseBody} />
      )}
    </div>
  );
}
