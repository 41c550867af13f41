// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation;

import io.meridian.simulation.campaign.Worker;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import picocli.CommandLine;

/** Runs the simulator for its tests. Their failures are kept in {@code simulation/target/runs}. */
final class Simulator {
    static final Path MODULE = SourceTree.ROOT.resolve("simulation");

    record Run(int status, String output) {}

    private Simulator() {}

    static Run simulate(String... arguments) {
        StringWriter output = new StringWriter();
        CommandLine line = SimulateCommand.commandLine();
        int status = line.setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output, true))
                .execute(arguments);
        return new Run(status, output.toString());
    }

    static Worker.Build build() throws IOException {
        return Worker.Build.current(MODULE.resolve("target/jdk"));
    }
}
