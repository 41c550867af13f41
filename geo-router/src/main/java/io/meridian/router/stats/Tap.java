// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Args;
import io.meridian.engine.command.Spec;

/** Observes the commands that one database receives on this node; see {@link Monitors#attach}. */
public interface Tap {
    /**
     * Called on any event loop, so it must be quick.
     *
     * @param address the client's address, or {@code lua} for a command of a script
     * @param number the numbered database that the command runs on
     * @param args valid only until this returns
     */
    void record(String address, int number, Spec command, Args args);

    /** Whether scripts must report their commands for it, which enlarges their replies. */
    boolean needsScriptCommands();
}
