// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

import io.meridian.bench.docs.Samples;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;

/** The outcome of a run: its progress lines, its failures, and the rows that a subclass lays out. Not thread-safe. */
public abstract class Table {
    private final QuietRule quiet;
    private final Consumer<String> progress;
    private final long startedNanos = System.nanoTime();
    private final List<String> failures = new ArrayList<>();

    /** Work that starts and stops its own servers. */
    public interface Stage {
        void run() throws IOException, InterruptedException;
    }

    protected Table(QuietRule quiet, Consumer<String> progress) {
        this.quiet = quiet;
        this.progress = progress;
    }

    /** Whether a row misses its target. */
    public abstract boolean isMissed();

    /** Whether other processes used the machine while a row was measured. */
    protected abstract boolean isDisturbed();

    /** The Markdown between the heading's last sentence and the failures. */
    protected abstract String body();

    /** What the message after a failure calls the processes whose logs it points to. */
    protected String processes() {
        return "servers";
    }

    public final void announce(String step) {
        progress.accept(String.format(Locale.ROOT, "%4.0f s  %s", Samples.millisSince(startedNanos) / 1e3, step));
    }

    /** Runs a stage, and records its failure, so that later stages still run. The only stage of a run has no name. */
    public final void attempt(String name, Stage stage) throws InterruptedException {
        try {
            stage.run();
        } catch (IOException | RuntimeException e) {
            String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
            announce((name.isEmpty() ? "" : name + " ") + "failed: " + why);
            failures.add((name.isEmpty() ? "" : name + ": ")
                    + why.lines().findFirst().orElse(""));
        }
    }

    /** Whether other processes have left the machine alone since this reading. */
    protected final boolean wasQuietSince(Reading before) {
        return quiet.accepts(before.until(Machine.read(List.of())));
    }

    protected final boolean hasFailures() {
        return !failures.isEmpty();
    }

    /** The table in Markdown. */
    public final String table(String heading) {
        StringBuilder text = new StringBuilder(
                isDisturbed()
                        ? "**Not valid as a measurement**: other processes used the machine during the marked rows. "
                        : "");
        text.append(heading).append(body());
        failures.forEach(
                failure -> text.append("\n**Failed**: ").append(failure).append('\n'));
        return text.toString();
    }
}
