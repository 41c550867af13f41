// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;

/** A builder for a command line. */
final class Line {
    private final List<Bytes> args = new ArrayList<>();

    /** Starts with the command name and some arguments, each Bytes or Latin-1 text. */
    static Line of(Object... args) {
        return new Line().and(args);
    }

    Line and(Object... more) {
        for (Object word : more) {
            args.add(word instanceof Bytes bytes ? bytes : Draw.latin(word.toString()));
        }
        return this;
    }

    Line andAll(List<Bytes> more) {
        args.addAll(more);
        return this;
    }

    List<Bytes> args() {
        return args;
    }

    /** The arguments, occasionally with one missing, one added, or two swapped. */
    List<Bytes> sometimesCorrupted(Draw draw) {
        // SELECT is never corrupted because the session handles it, nor is a SCAN cursor, which differs between
        // servers.
        if (!draw.withProbability(0.02)
                || args.getFirst().isWord("SELECT")
                || args.getFirst().isWord("SCAN")) {
            return args;
        }
        int at = draw.below(args.size());
        switch (draw.below(3)) {
            case 0 -> args.add(draw.value());
            case 1 -> {
                if (args.size() > 1) {
                    args.remove(args.size() - 1);
                }
            }
            default -> {
                // The name is kept, because another test covers unknown commands.
                if (at > 0) {
                    // Never add a number, which could become an expiry in the near future.
                    args.set(at, draw.nonNumber());
                }
            }
        }
        return args;
    }
}
