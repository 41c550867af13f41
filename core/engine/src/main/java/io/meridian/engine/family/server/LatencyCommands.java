// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.CommandDiagnostics;
import io.meridian.engine.command.CommandDiagnostics.LatencyEvents;
import io.meridian.engine.command.CommandDiagnostics.LatencyHistogram;
import io.meridian.engine.command.CommandDiagnostics.Sample;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The LATENCY subcommands: latency histograms and spikes. */
public final class LatencyCommands {
    private static final Flag[] LATENCY = {ADMIN, NOSCRIPT, LOADING, STALE};

    public static final List<Command> ALL = List.of(
            SERVER.container("LATENCY", "2.8.13"),
            SERVER.local("LATENCY|LATEST", 2, "2.8.13", _ -> LatencyCommands::latest, LATENCY),
            SERVER.local("LATENCY|HISTORY", 3, "2.8.13", LatencyCommands::history, LATENCY),
            SERVER.local("LATENCY|RESET", -2, "2.8.13", LatencyCommands::reset, LATENCY),
            SERVER.local("LATENCY|GRAPH", 3, "2.8.13", LatencyCommands::graph, LATENCY),
            SERVER.local("LATENCY|DOCTOR", 2, "2.8.13", _ -> LatencyCommands::doctor, LATENCY),
            SERVER.local("LATENCY|HISTOGRAM", -2, "7.0.0", LatencyCommands::histogram, LATENCY),
            SERVER.local("LATENCY|HELP", 2, "2.8.13", _ -> _ -> help(), LOADING, STALE));

    private LatencyCommands() {}

    private static Reply latest(Session session) {
        return new Reply.Array(session.diagnostics().latencyEvents().stream()
                .<Reply>map(events -> new Reply.Array(List.of(
                        Reply.Bulk.of(events.kind()),
                        Reply.Int.of(events.latest().epochSeconds()),
                        Reply.Int.of(events.latest().millis()),
                        Reply.Int.of(events.millisMax()))))
                .toList());
    }

    private static Exchange history(Args args) {
        String kind = args.textAt(2);
        return session -> new Reply.Array(eventsOf(kind, session).stream()
                .flatMap(events -> events.samples().stream())
                .<Reply>map(sample ->
                        new Reply.Array(List.of(Reply.Int.of(sample.epochSeconds()), Reply.Int.of(sample.millis()))))
                .toList());
    }

    private static Optional<LatencyEvents> eventsOf(String kind, Session session) {
        return session.diagnostics().latencyEvents().stream()
                .filter(events -> events.kind().equals(kind))
                .findFirst();
    }

    private static Exchange reset(Args args) {
        List<String> kinds = args.bytesFrom(2).stream().map(Bytes::toString).toList();
        return session -> Reply.Int.of(session.diagnostics().resetLatencyEvents(kinds));
    }

    private static Exchange graph(Args args) {
        Bytes kind = args.bytesAt(2);
        return session -> eventsOf(kind.toString(), session)
                .<Reply>map(
                        events -> text(LatencyGraph.of(events, session.host().epochMicros() / 1_000_000)))
                .orElseGet(() -> new Reply.Failure(Errors.quoting("ERR No samples available for event '", kind, "'")));
    }

    private static Reply doctor(Session session) {
        CommandDiagnostics observed = session.diagnostics();
        if (observed.latencyThresholdMillis() == 0) {
            return text("The latency monitor is off. Enable it with CONFIG SET latency-monitor-threshold "
                    + "<milliseconds>.\n");
        }
        List<LatencyEvents> all = observed.latencyEvents();
        if (all.isEmpty()) {
            return text("No command has taken " + observed.latencyThresholdMillis() + " ms or more.\n");
        }
        StringBuilder report = new StringBuilder();
        for (LatencyEvents events : all) {
            long sum = events.samples().stream().mapToLong(Sample::millis).sum();
            report.append(events.kind())
                    .append(": ")
                    .append(events.samples().size())
                    .append(" latency spikes, average ")
                    .append(sum / events.samples().size())
                    .append(" ms, all-time maximum ")
                    .append(events.millisMax())
                    .append(" ms.\n");
        }
        return text(report.append("Use SLOWLOG GET to see the slow commands.\n").toString());
    }

    private static Reply text(String text) {
        return new Reply.Verbatim("txt", Bytes.of(text));
    }

    private static Exchange histogram(Args args) {
        List<String> names = args.bytesFrom(2).stream().map(Bytes::toString).toList();
        return session -> {
            CommandTable table = session.host().commands();
            Stream<Command> wanted = names.isEmpty()
                    ? table.commands().stream()
                    : names.stream()
                            .flatMap(name -> table.named(name).stream())
                            .flatMap(command -> Stream.concat(
                                    Stream.of(command), CommandReplies.subcommands(command.spec(), table)));
            List<Reply> all = new ArrayList<>();
            wanted.map(Command::spec)
                    .forEach(spec -> session.diagnostics().histogramOf(spec).ifPresent(times -> {
                        all.add(Reply.Bulk.of(CommandReplies.name(spec)));
                        all.add(distribution(times));
                    }));
            return new Reply.Pairs(all);
        };
    }

    private static Reply distribution(LatencyHistogram times) {
        List<Reply> steps = new ArrayList<>();
        times.buckets().forEach(step -> {
            steps.add(Reply.Int.of(step.nanosMax() / 1_000));
            steps.add(Reply.Int.of(step.calls()));
        });
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("calls"),
                Reply.Int.of(times.calls()),
                Reply.Bulk.of("histogram_usec"),
                new Reply.Pairs(steps)));
    }

    private static Reply help() {
        return Help.of(
                "LATENCY",
                "DOCTOR",
                "    Summarize the latency spikes in plain text.",
                "GRAPH <event>",
                "    Draw an event's spikes as an ASCII chart.",
                "HISTORY <event>",
                "    Return an event's spikes: the worst latency in each second, in milliseconds.",
                "LATEST",
                "    Return the latest and the worst spike of each event.",
                "RESET [<event> ...]",
                "    Discard the spikes of the given events (default: all).",
                "HISTOGRAM [<command> ...]",
                "    Return cumulative latency histograms, in microseconds, for the given commands "
                        + "(default: all).");
    }
}
