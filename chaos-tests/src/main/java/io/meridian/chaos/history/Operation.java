// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.history;

/**
 * One call of one client, and how it ended.
 *
 * <p>Times are nanoseconds of one clock, shared by the whole history. An operation whose outcome is unknown keeps the
 * time at which its client gave up; it may take effect later than that.
 *
 * @param process the client; its calls are made one after the other, and those that overlap are a pipeline
 * @param session the session whose guarantees hold for it; it may move between nodes
 * @param index the log index that the reply named; 0 when unknown
 * @param group the one whose log that is; empty when unknown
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
            throw new IllegalArgumentException("an acknowledged operation has no error: " + result);
        }
    }

    /** An operation whose reply named no group. */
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

    /** Whether this operation was over, in real time, before the other began; an unknown one never is. */
    public boolean precedes(Operation other) {
        return outcome != Outcome.UNKNOWN && returnNanos < other.callNanos;
    }

    /** The same call, known only to have been made. */
    public Operation asUnknown(String why) {
        return new Operation(
                process,
                session,
                call,
                key,
                new Result.Failure(why),
                callNanos,
                returnNanos,
                Outcome.UNKNOWN,
                place,
                level,
                0);
    }

    /** The same call with another result. */
    public Operation withResult(Result other) {
        return new Operation(
                process, session, call, key, other, callNanos, returnNanos, outcome, place, level, index, group);
    }

    /** One line for a person, without times: {@code p3 set r1 "a" -> ok}. */
    public String inWords() {
        String asked =
                switch (call) {
                    case Call.Set set -> "set " + key + " \"" + set.value() + '"';
                    case Call.SetFor set ->
                        "set " + key + " \"" + set.value() + "\" for " + set.millis() + " ms"
                                + (set.byDate() ? ", by date" : "");
                    case Call.Get _ -> "get " + key;
                    case Call.CompareAndSet cas -> "cas " + key + " \"" + cas.expected() + "\" \"" + cas.value() + '"';
                    case Call.Increment _ -> "incr " + key;
                    case Call.Append append -> "append " + key + " \"" + append.element() + '"';
                    case Call.ReadList _ -> "range " + key;
                    case Call.Recipe recipe -> inWords(recipe);
                };
        String answered =
                switch (result) {
                    case Result.Done _ -> "ok";
                    case Result.Nil _ -> "nil";
                    case Result.Text text -> '"' + text.value() + '"';
                    case Result.Count count -> Long.toString(count.value());
                    case Result.Elements elements -> shortened(elements);
                    case Result.Failure failure -> (isUnknown() ? "unknown: " : "failed: ") + failure.text();
                };
        return asked + " -> " + answered;
    }

    private String inWords(Call.Recipe recipe) {
        return switch (recipe) {
            case Call.Push push -> "push " + key + " \"" + push.job() + '"';
            case Call.Take take -> "take " + key + (take.into().isEmpty() ? "" : " into " + take.into());
            case Call.Remains remains -> "range " + remains.list();
            case Call.Lock lock -> "lock " + key + " for " + lock.millis() + " ms as \"" + lock.holder() + '"';
            case Call.Unlock unlock -> "unlock " + key + " as \"" + unlock.holder() + '"';
            case Call.Guarded guarded -> "write " + key + " with number " + guarded.number();
            case Call.Admit admit ->
                "admit " + key + ", " + admit.limit() + " in " + admit.windowMillis() + " ms, at " + admit.atMillis();
            case Call.Publish publish -> "publish " + key + " \"" + publish.message() + '"';
            case Call.Subscribe _ -> "subscribe " + key;
            case Call.Hear _ -> "hear " + key;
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
