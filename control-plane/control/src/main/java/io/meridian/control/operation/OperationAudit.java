// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.audit.AuditEvent.Kind;
import io.meridian.router.audit.AuditEvent.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Records operations in the audit log. An operation that is polled until it completes is one action. Thread-safe. */
public final class OperationAudit {
    /**
     * An operation in progress that has not been polled for this long is logged as a new action on the next request.
     */
    public static final long IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int IN_PROGRESS_MAX = 256;
    private static final Pattern SECRET_NAME = Pattern.compile("(?i)secret|pass|token|key|credential");
    // Matches the user info and the query string of a URL.
    private static final Pattern SECRET_PART = Pattern.compile("(?s)(?<=://).*(?=@)|(?<=\\?).*");
    private static final String HIDDEN = "(redacted)";

    private final Audit log;
    private final LongSupplier nanoClock;
    // When each operation was last polled, oldest first; guarded by the monitor.
    private final LinkedHashMap<AuditEvent, Long> inProgress = new LinkedHashMap<>();

    public OperationAudit(Audit log, LongSupplier nanoClock) {
        this.log = log;
        this.nanoClock = nanoClock;
    }

    /** The audit event for an operation; {@code who} is empty for an unauthenticated caller. */
    public static AuditEvent action(String who, Caller caller, String name, Map<String, List<String>> parameters) {
        StringBuilder what = new StringBuilder(name);
        Map<String, List<String>> sorted = new TreeMap<>(parameters);
        sorted.remove(Operation.Request.JSON);
        sorted.remove(Operation.Request.CHUNK);
        sorted.forEach((parameter, values) -> {
            for (String value : values) {
                what.append(' ').append(parameter).append(value.isEmpty() ? "" : "=" + redact(parameter, value));
            }
        });
        return new AuditEvent(Kind.ORDER, who, "", caller.address(), what.toString(), Result.BEGUN, "");
    }

    private static String redact(String parameter, String value) {
        return SECRET_NAME.matcher(parameter).find()
                ? HIDDEN
                : SECRET_PART.matcher(value).replaceAll(HIDDEN);
    }

    public void recordDenial(AuditEvent action, String reason) {
        log.record(action.ended(Result.DENIED, reason));
    }

    /** Records a mutating operation before it runs, unless it is already in progress. */
    public synchronized void recordStart(AuditEvent action) {
        long now = nanoClock.getAsLong();
        Long last = inProgress.remove(action.withoutPort());
        if (last == null || now - last >= IDLE_TIMEOUT_NANOS) {
            log.record(action);
        }
        inProgress.put(action.withoutPort(), now);
        if (inProgress.size() > IN_PROGRESS_MAX) {
            var _ = inProgress.pollFirstEntry();
        }
    }

    /** Records the result of an operation that has finished. The message is omitted because it may quote secrets. */
    public void recordOutcome(AuditEvent action, Outcome.State state) {
        switch (state) {
            case UNDER_WAY -> {}
            case DONE -> recordResult(action, Result.DONE, "");
            case REFUSED -> recordResult(action, Result.REFUSED, "");
            case INCOMPLETE -> recordResult(action, Result.INCOMPLETE, "");
            case FAILED -> recordResult(action, Result.FAILED, "");
        }
    }

    public synchronized void recordResult(AuditEvent action, Result result, String reason) {
        inProgress.remove(action.withoutPort());
        log.record(action.ended(result, reason));
    }
}
