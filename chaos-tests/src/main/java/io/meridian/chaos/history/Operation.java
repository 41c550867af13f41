// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.history;

/**
 * One call by one client, with its outcome.
 *
 * <p>Times are nanoseconds on one clock for the whole history. For an unknown outcome, the return time is when the
 * client gave up; the operation may take effect later.
 *
 * @param process the client; its calls are sequential, and overlapping ones are a pipeline
 * @param session the session whose guarantees apply; it may move between nodes
 * @param index the log index that the node reported; 0 if unknown
 * @param group the group of that index; empty if unknown
 */
public record Operation(
        int process,
        String session,
        Call call,
        String key,
        Result result,
        long callNanos,
        long returnNanos,
        Outcome outcome,
        Place place,
        Level level,
        long index,
        String group) {

    public Operation {
        if (returnNanos < callNanos) {
            throw new IllegalArgumentException("returned at " + returnNanos + " before its call at " + callNanos);
        }
        if (outcome == Outcome.OK && result instanceof Result.Failure) {
            throw new IllegalArgumentException("an acknowledged operation cannot have an error: " + result);
        }
    }

    /** Creates an operation without a group. */
    public Operation(
            int process,
            String session,
            Call call,
            String key,
            Result result,
            long callNanos,
            long returnNanos,
            Outcome outcome,
            Place place,
            Level level,
            long index) {
        this(process, session, call, key, result, callNanos, returnNanos, outcome, place, level, index, "");
    }

    public boolean isOk() {
        return outcome == Outcome.OK;
    }

    public boolean isUnknown() {
        return outcome == Outcome.UNKNOWN;
    }

    public boolean isRead() {
        return call.isRead();
    }

    /** Whether this operation finished in real time before the other started. An unknown one never finishes. */
    public boolean precedes(Operation other) {
        return outcome != Outcome.UNKNOWN && returnNanos < other.callNanos;
    }

    /** Returns the same call with an unknown outcome. */
    public Operation asUnknown(String reason) {
        return new Operation(
                process,
                session,
                call,
                key,
                new Result.Failure(reason),
                callNanos,
                returnNanos,
                Outcome.UNKNOWN,
                place,
                level,
                0);
    }

    public Operation withoutPosition() {
        return new Operation(process, session, call, key, result, callNanos, returnNanos, outcome, place, level, 0);
    }

    /** Returns the same call with another result. */
    public Operation withResult(Result other) {
        return new Operation(
                process, session, call, key, other, callNanos, returnNanos, outcome, place, level, index, group);
    }

    /** Formats the operation on one line, without times: {@code set r1 "a" -> ok}. */
    public String describe() {
        String request = switch (call) {
            case Call.Set set -> "set " + key + " \"" + set.value() + '"';
            case Call.SetWithTtl set ->
                "set " + key + " \"" + set.value() + "\" for " + set.millis() + " ms"
                        + (set.isAbsolute() ? ", absolute" : "");
            case Call.Get _ -> "get " + key;
            case Call.CompareAndSet cas -> "cas " + key + " \"" + cas.expected() + "\" \"" + cas.value() + '"';
            case Call.Increment _ -> "incr " + key;
            case Call.Append append -> "append " + key + " \"" + append.element() + '"';
            case Call.ReadList _ -> "range " + key;
            case Call.Recipe recipe -> describe(recipe);
        };
        String reply = switch (result) {
            case Result.Done _ -> "ok";
            case Result.Nil _ -> "nil";
            case Result.Text text -> '"' + text.value() + '"';
            case Result.Count count -> Long.toString(count.value());
            case Result.Elements elements -> shortened(elements);
            case Result.Failure failure -> (isUnknown() ? "unknown: " : "failed: ") + failure.text();
        };
        return request + " -> " + reply;
    }

    private String describe(Call.Recipe recipe) {
        return switch (recipe) {
            case Call.Push push -> "push " + key + " \"" + push.job() + '"';
            case Call.Pop take -> "take " + key + (take.into().isEmpty() ? "" : " into " + take.into());
            case Call.ReadQueue remains -> "range " + remains.list();
            case Call.Lock lock -> "lock " + key + " for " + lock.millis() + " ms as \"" + lock.holder() + '"';
            case Call.Unlock unlock -> "unlock " + key + " as \"" + unlock.holder() + '"';
            case Call.FencedWrite guarded -> "write " + key + " with token " + guarded.number();
            case Call.Admit admit ->
                "admit " + key + ", " + admit.limit() + " in " + admit.windowMillis() + " ms, at " + admit.atMillis();
            case Call.Publish publish -> "publish " + key + " \"" + publish.message() + '"';
            case Call.Subscribe _ -> "subscribe " + key;
            case Call.Receive _ -> "receive " + key;
        };
    }

    private static String shortened(Result.Elements elements) {
        int shown = 8;
        int size = elements.values().size();
        return size <= shown
                ? elements.values().toString()
                : "[… " + (size - shown) + " more, "
                        + String.join(", ", elements.values().subList(size - shown, size)) + "]";
    }
}
