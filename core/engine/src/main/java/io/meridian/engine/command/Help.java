// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.List;

/** Builds the reply to a container command's HELP, with Redis' header and footer. */
public final class Help {
    private Help() {}

    /** Builds the reply from the lines between header and footer; description lines start with four spaces. */
    public static Reply of(String container, String... lines) {
        List<Reply> all = new ArrayList<>(lines.length + 3);
        all.add(new Reply.Status(container + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
        for (String line : lines) {
            all.add(new Reply.Status(line));
        }
        all.add(new Reply.Status("HELP"));
        all.add(new Reply.Status("    Print this help."));
        return new Reply.Array(all);
    }
}
