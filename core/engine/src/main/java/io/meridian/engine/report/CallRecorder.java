// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.report;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Denial;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Spec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records the commands that one script calls, for a {@link ScriptReport}.
 *
 * <p>A report counts towards its entry's reply budget, so changing these limits needs a feature level.
 */
public final class CallRecorder implements Execution.Observer {
    private static final int KEY_BYTES_MAX = 256 << 10;
    private static final int LINE_BYTES_MAX = 1 << 20;
    private static final int DENIALS_MAX = 8;
    private static final int DENIED_NAME_BYTES_MAX = 256;

    /** The overhead counted for each key or argument. */
    private static final int ARG_BYTES = 16;

    private final ReportRequest request;
    // A list is enough, because a script calls few distinct commands.
    private final List<Tally> tallies = new ArrayList<>();
    private final Set<ScriptReport.Key> keys = new TreeSet<>();
    private final List<ScriptReport.Line> lines = new ArrayList<>();
    private final List<Denial> denials = new ArrayList<>();
    private long keyBytes;
    private long lineBytes;
    private long omittedLines;

    private static final class Tally {
        final Spec command;
        long calls;
        long failed;
        long rejected;

        Tally(Spec command) {
            this.command = command;
        }
    }

    public CallRecorder(ReportRequest request) {
        this.request = request;
    }

    @Override
    public void admit(Spec command, Args line) {
        if (request.isQueueOff() && command.family() == Family.QUEUE) {
            throw new CommandException(Errors.QUEUE_OFF);
        }
        if (command.needsQueueLimits()) {
            line.attach(request.queueLimits());
        } else if (command.needsTopicPolicy()) {
            line.attach(request.topicPolicy());
        }
    }

    @Override
    public void ran(Command command, int number, Args line, Reply reply) {
        Tally tally = tallyOf(command.spec());
        tally.calls++;
        tally.failed += reply instanceof Reply.Failure ? 1 : 0;
        if (request.wantsKeys() && command instanceof Command.Read) {
            command.spec().forEachKey(line, at -> read(number, line.bytesAt(at)));
        }
        if (request.wantsLines()) {
            long bytes = line.byteCount() + (long) ARG_BYTES * line.count();
            if (lineBytes + bytes <= LINE_BYTES_MAX) {
                lineBytes += bytes;
                lines.add(new ScriptReport.Line(number, line.retained()));
            } else {
                omittedLines++;
            }
        }
    }

    private void read(int number, Bytes key) {
        if (keyBytes <= KEY_BYTES_MAX && keys.add(new ScriptReport.Key(number, key.copy()))) {
            keyBytes += ARG_BYTES + key.length();
        }
    }

    @Override
    public void rejected(Spec command) {
        tallyOf(command).rejected++;
    }

    @Override
    public void denied(Denial denial) {
        if (denials.size() < DENIALS_MAX) {
            Bytes what = denial.subject().slice(0, Math.min(denial.subject().length(), DENIED_NAME_BYTES_MAX));
            denials.add(new Denial(denial.reason(), denial.user(), what.copy()));
        }
    }

    private Tally tallyOf(Spec command) {
        for (Tally tally : tallies) {
            if (tally.command.id() == command.id()) {
                return tally;
            }
        }
        tallies.add(new Tally(command));
        return tallies.getLast();
    }

    /** The report of all calls so far. */
    public ScriptReport report(boolean isUncached) {
        List<ScriptReport.Count> counts = new ArrayList<>(tallies.size());
        for (Tally tally : tallies) {
            counts.add(new ScriptReport.Count(tally.command.name(), tally.calls, tally.failed, tally.rejected));
        }
        boolean hasAllKeys = keyBytes <= KEY_BYTES_MAX;
        return new ScriptReport(
                counts,
                hasAllKeys ? List.copyOf(keys) : List.of(),
                hasAllKeys,
                lines,
                omittedLines,
                denials,
                isUncached);
    }
}
