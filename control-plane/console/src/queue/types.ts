// SPDX-License-Identifier: Apache-2.0
// The results of the queue's routes; see docs/guides/queue.md. Times are Unix milliseconds.

export type HeaderLines = Record<string, string[] | string>;

export interface Day {
  date: string;
  published: number;
  attempts: number;
  delivered: number;
  failed: number;
  canceled: number;
  bytes: number;
}

export interface QueueOverview {
  time: number;
  backlog: number;
  active: number;
  deadLetters: number;
  /** How many of `deadLetters` are failed workflow runs. */
  deadRuns: number;
  memoryBytes: number;
  paused: boolean;
  limits: Record<
    | "messageBytes"
    | "delayMillis"
    | "timeoutMillis"
    | "retries"
    | "parallelism"
    | "hostParallelism"
    | "schedules"
    | "queues"
    | "urlGroups"
    | "messagesPerDay"
    | "logBytes"
    | "logMillis"
    | "deadLetterMillis",
    number
  >;
  days: Day[];
}

export interface SigningKeys {
  current: string;
  next: string;
}

/** What messages and schedules have in common. A body that is not UTF-8 is in `bodyBase64`. */
export interface Options {
  method: string;
  header?: HeaderLines;
  body?: string;
  bodyBase64?: string;
  queueName?: string;
  flowControlKey?: string;
  labels?: string[];
  callback?: string;
  failureCallback?: string;
}

export interface Message extends Options {
  messageId: string;
  url: string;
  createdAt: number;
  maxRetries: number;
  topicName?: string;
  scheduleId?: string;
  bodyTruncated?: boolean;
  bodyRedacted?: boolean;
  bodyBytes?: number;
}

/** The last response to a message. The status is 0 if there was none. */
export interface Failure {
  dlqId: string;
  failedAt: number;
  responseStatus: number;
  responseHeader?: HeaderLines;
  responseBody?: string;
  responseBodyBase64?: string;
  error?: string;
}

export type DeadLetter = Message & Failure;

export interface TrackedMessage extends Message, Partial<Failure> {
  stage: string;
  retried: number;
  cancelRequested: boolean;
  workflow: boolean;
  nextDeliveryTime?: number;
}

export interface LogEvent extends Message {
  time: number;
  state: string;
  nextDeliveryTime?: number;
  error?: string;
  responseStatus?: number;
  responseHeader?: HeaderLines;
  /** Always base64. */
  responseBody?: string;
}

export interface Schedule extends Options {
  scheduleId: string;
  cron: string;
  destination: string;
  retries: number;
  isPaused: boolean;
  lastScheduleTime?: number;
  nextScheduleTime?: number;
  /** By message id. */
  lastScheduleStates?: Record<string, string>;
  error?: string;
}

export interface FifoQueue {
  name: string;
  parallelism: number;
  paused: boolean;
  lag: number;
}

export interface FlowKey {
  flowControlKey: string;
  waitListSize: number;
  parallelismMax: number;
  parallelismCount: number;
  rateMax: number;
  /** In seconds. */
  ratePeriod: number;
  isPaused: boolean;
  isPinnedParallelism: boolean;
  isPinnedRate: boolean;
}

export interface UrlGroup {
  name: string;
  endpoints: { url: string; name?: string }[];
}

export interface StepError {
  error: string;
  status: number;
  body: string;
  time: number;
}

/** The step of a group of the type `next` has only a state, and perhaps a name and errors. */
export interface Step {
  state: string;
  stepName?: string;
  stepType?: string;
  createdAt?: number;
  completedAt?: number;
  errors?: StepError[];
  out?: string;
  headers?: HeaderLines;
  sleepUntil?: number;
  callUrl?: string;
  callMethod?: string;
  callBody?: string;
  callHeaders?: HeaderLines;
  callResponseStatus?: number;
  callResponseBody?: string;
  waitEventId?: string;
  waitTimeoutDeadline?: number;
  waitTimeout?: boolean;
  invokedWorkflowRunId?: string;
  invokedWorkflowUrl?: string;
  invokedWorkflowCreatedAt?: number;
}

/** An id can be used again, so a run is identified by its id and its start. */
export interface RunIdentity {
  workflowRunId: string;
  workflowRunCreatedAt: number;
}

export interface Run extends RunIdentity {
  workflowUrl: string;
  workflowState: string;
  workflowRunCompletedAt?: number;
  workflowRunResponse?: string;
  labels?: string[];
  flowControlKey?: string;
  invoker?: RunIdentity;
  dlqId?: string;
  failureFunction?: { state: string; failResponse: string };
  steps?: { type: "sequential" | "parallel" | "next"; steps: Step[] }[];
}
