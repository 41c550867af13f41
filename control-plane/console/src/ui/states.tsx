// SPDX-License-Identifier: Apache-2.0
import type { UseQueryResult } from "@tanstack/react-query";
import { CircleAlert, CircleCheck, Info, RefreshCw, TriangleAlert, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { RedisError } from "../api/resp";
import { formatTime } from "../lib/format";
import { Button } from "./Button";

const ICONS = { info: Info, success: CircleCheck, warning: TriangleAlert, danger: CircleAlert };

/** An error's message as a sentence. */
export function messageOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message.charAt(0).toUpperCase() + message.slice(1) + (/[.!?]$/.test(message) ? "" : ".");
}

export function Notice({ tone = "info", children }: { tone?: keyof typeof ICONS; children: ReactNode }): ReactNode {
  const Icon = ICONS[tone];
  return (
    <div className={`notice tone-${tone}`} role={tone === "danger" ? "alert" : undefined}>
      <Icon aria-hidden />
      <div className="grow">{children}</div>
    </div>
  );
}

export const DATABASE_IS_FULL =
  "The database is full. Delete keys, or raise its limit or turn on eviction in Settings.";

/** The error of a change, if any. It says so if the change may have been applied. */
export function ChangeError({ error }: { error: Error | null | undefined }): ReactNode {
  return (
    error && (
      <Notice tone="danger">
        {error instanceof RedisError && error.isOutOfMemory ? DATABASE_IS_FULL : messageOf(error)}
        {"isOutcomeUnknown" in error &&
          error.isOutcomeUnknown === true &&
          " The change may have been applied: check before you repeat it."}
      </Notice>
    )
  );
}

export function Loading({ label = "Loading" }: { label?: string }): ReactNode {
  return (
    <div className="state muted" role="status">
      <span className="spinner" />
      <p>{label}…</p>
    </div>
  );
}

interface EmptyStateProps {
  icon: LucideIcon;
  title: string;
  /** What to do next. */
  children?: ReactNode;
  action?: ReactNode;
}

export function EmptyState({ icon: Icon, title, children, action }: EmptyStateProps): ReactNode {
  return (
    <div className="state tone-accent">
      <Icon aria-hidden />
      <p className="state-title">{title}</p>
      {children && <p>{children}</p>}
      {action && <div className="row">{action}</div>}
    </div>
  );
}

export function ErrorState({
  title,
  error,
  onRetry,
}: {
  title: string;
  error: unknown;
  onRetry?: () => void;
}): ReactNode {
  return (
    <div className="state tone-danger" role="alert">
      <CircleAlert aria-hidden />
      <p className="state-title">{title}</p>
      <p>{messageOf(error)}</p>
      {onRetry && (
        <div className="row">
          <Button icon={RefreshCw} onPress={onRetry}>
            Try again
          </Button>
        </div>
      )}
    </div>
  );
}

interface QueryViewProps<T> {
  query: UseQueryResult<T>;
  /** Completes "Loading ...", as in "the backups". */
  what: string;
  children: (data: T) => ReactNode;
}

/** Shows a query's result, or that it is loading or has failed. After a failed refresh the last result stays. */
export function QueryView<T>({ query, what, children }: QueryViewProps<T>): ReactNode {
  if (query.data === undefined) {
    return query.error ? (
      <ErrorState title={`Cannot load ${what}`} error={query.error} onRetry={() => void query.refetch()} />
    ) : (
      <Loading label={`Loading ${what}`} />
    );
  }
  return (
    <>
      {query.error && (
        <Notice tone="warning">
          Showing {what} as of {formatTime(query.dataUpdatedAt)}. {messageOf(query.error)}
        </Notice>
      )}
      {children(query.data)}
    </>
  );
}
