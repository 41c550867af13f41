// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.testkit.Program;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;

/** Runs the program's commands in this process, for tests of other packages. */
public final class CommandLines {
    private CommandLines() {}

    public static CommandLine create() {
        return Meridian.commandLine();
    }

    /** Returns the exit code, and collects both standard output and standard error. */
    public static int run(List<String> args, StringWriter output) {
        PrintWriter both = new PrintWriter(output, true);
        return Meridian.commandLine().setOut(both).setErr(both).execute(args.toArray(String[]::new));
    }

    /** Returns the exit code with the standard output, or with the standard error if the command fails. */
    public static Program.Result run(List<String> args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = Meridian.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args.toArray(String[]::new));
        return new Program.Result(status, (status == 0 ? out : err).toString());
    }
}
