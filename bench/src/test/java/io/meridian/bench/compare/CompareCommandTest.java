// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CompareCommandTest {
    private final StringWriter output = new StringWriter();

    /** The launcher runs this check before it installs anything or builds the AOT cache. */
    @ParameterizedTest
    @CsvSource({
        "--only,    all, unknown row all; the rows are get-nodes",
        "--rounds,  0,   must be at least 1",
        "--rounds,  x,   Invalid value for option",
        "--turns,   0,   must be at least 1",
        "--beside=old, --readme=page.md, cannot be combined",
        "--threads, 0,   must be at least 1",
        "--large-keys, 9999, must be at least 10000",
        "--large-rounds, 0, must be at least 1",
        "--tail-seconds, 0, must be at least 1",
        "--peers,   pg,  unknown peer pg",
        "--only=get, --peers=etcd, none of these rows",
        "--beside=old, --chart=chart.svg, cannot be combined",
        "--beside=old, --summary=page.md, cannot be combined",
        "--colour,  red, Unknown options",
    })
    void aDryRunReportsInvalidOptions(String option, String value, String why) {
        CommandLine line = new CommandLine(new CompareCommand());
        line.setErr(new PrintWriter(output, true));

        assertThat(line.execute("--dry-run", option, value)).isEqualTo(CommandLine.ExitCode.USAGE);

        assertThat(output.toString()).contains(why);
    }

    @Test
    void theHelpNamesEachRow() {
        String help = new CommandLine(new CompareCommand()).getUsageMessage().replaceAll("\\s+", " ");

        assertThat(help).contains("Measure only these rows: " + String.join(", ", new Row.Names()) + ".");
        assertThat(new Row.Names())
                .contains("get-tls", "blpop", "types")
                .allMatch(word -> !Row.named(word).isEmpty());
    }

    @Test
    void requiresOnlyTheProgramsThatTheRowsNeed() {
        assertThat(programs(Row.LEARNER, Row.IDLE, Row.RESTART)).isEmpty();
        assertThat(programs(Row.COLD_FIRST, Row.HUGE_SPOP)).containsExactly("redis-benchmark");
        assertThat(programs(Row.SET_ALONE)).containsExactly("etcd");
        assertThat(programs(Row.MEMORY)).containsExactly("redis-server", "valkey-server");
        assertThat(programs(Row.REST_P16)).containsExactly("redis-benchmark", "wrk");
        assertThat(programs(Row.REST)).containsExactly("redis-benchmark", "wrk");
        assertThat(programs(Row.values()))
                .containsExactly(
                        "redis-server", "valkey-server", "redis-benchmark", "etcd", "wrk", "openssl", "node", "cc");
        assertThat(CompareCommand.programs(
                        PlanTest.besidePlan(List.of(Row.values())).wanted()))
                .containsExactly("redis-benchmark", "wrk", "node", "cc");
    }

    private static List<String> programs(Row... rows) {
        return CompareCommand.programs(PlanTest.plan(List.of(rows)).wanted());
    }
}
