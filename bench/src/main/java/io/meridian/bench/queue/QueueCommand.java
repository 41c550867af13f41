// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.table.Results;
import io.meridian.bench.table.TableRun;
import io.meridian.bench.table.Workspace;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/meridian bench queue}. */
@Command(
        name = "queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures the queue beside BullMQ on Redis: messages accepted and delivered per second, latency, timers, "
                    + "workflow steps, a million delayed messages, and a change of leader. Needs Node.js, and takes "
                    + "about 9 minutes.",
            TableRun.EXIT_STATUS_HELP
        })
public final class QueueCommand implements Callable<Integer> {
    private static final int MESSAGES_MIN = 500;
    private static final int MESSAGES_MAX = 1_000_000;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "PART",
            description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Measure only these systems: ${COMPLETION-CANDIDATES}. BullMQ goes by Redis' appendfsync.")
    private Set<Column> columns = EnumSet.allOf(Column.class);

    @Option(
            names = "--messages",
            defaultValue = "10000",
            description = "Number of messages or timers in a trial. A backlog has half as many again. Default: 10000.")
    private int messages;

    @Option(
            names = "--delayed",
            defaultValue = "1000000",
            description = "Number of messages that wait. Default: 1000000.")
    private int delayed;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description =
                    "Span over which the timers fall due, and for which the waiting messages are watched. Default: 5.")
    private int seconds;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of rounds of backlog, deliver and latency. Default: 3.")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "90",
            description =
                    "Time after which a system's warm-up is not repeated, even if its JIT compilers are busy. Default: 90.")
    private int warmUpSeconds;

    @Mixin
    private final TableRun table;

    public QueueCommand() {
        this(new TableRun("queue"));
    }

    // picocli injects the other fields.
    @SuppressWarnings("NullAway.Init")
    QueueCommand(TableRun table) {
        this.table = table;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        return table.run(Column.TABLE, this::measure);
    }

    private void checkOptions() {
        table.require(
                messages >= MESSAGES_MIN && messages <= MESSAGES_MAX,
                "--messages must be from " + MESSAGES_MIN + " to " + MESSAGES_MAX);
        table.require(
                delayed >= 1 && seconds >= 1 && rounds >= 1 && warmUpSeconds >= 0,
                "--delayed, --seconds and --rounds must be at least 1, and --warm-up at least 0");
        // Leave out the systems that no selected part measures.
        columns = columns.stream()
                .filter(column -> parts.stream().anyMatch(part -> part.measures(column)))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Column.class)));
        table.require(!columns.isEmpty(), "none of these parts measures any of these systems");
    }

    private void measure(Workspace workspace, Results results) throws IOException, InterruptedException {
        Setup setup = new Setup(
                workspace, messages, delayed, Duration.ofSeconds(seconds), rounds, Duration.ofSeconds(warmUpSeconds));
        Stages stages = new Stages(setup, parts, results);
        try (stages) {
            stages.run(columns);
        } finally {
            results.note(stages.versions());
        }
    }
}
