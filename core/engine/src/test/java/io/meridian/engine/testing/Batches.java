// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import io.meridian.engine.Args;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;

/** Fills batches, including with commands that the router would reject. */
public final class Batches {
    private static final Spec SET = AllCommands.TABLE.named("SET").orElseThrow().spec();

    private Batches() {}

    /** Appends a command as a write; an unknown command gets the spec of SET. */
    public static void write(CommandBatch batch, int database, int number, Args line) {
        batch.write(
                database,
                number,
                AllCommands.TABLE.find(line).map(Command::spec).orElse(SET),
                line);
    }
}
