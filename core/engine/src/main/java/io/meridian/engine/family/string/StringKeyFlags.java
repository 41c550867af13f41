// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import io.meridian.engine.Args;
import io.meridian.engine.command.KeyFlag;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The key flags of SET and DELEX, which depend on the options (db.c, setGetKeys, delexGetKeys). */
final class StringKeyFlags {
    private static final Set<KeyFlag> OVERWRITES = Collections.unmodifiableSet(EnumSet.of(KeyFlag.OW, KeyFlag.UPDATE));
    private static final Set<KeyFlag> COMPARES_AND_WRITES =
            Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.UPDATE));
    private static final Set<KeyFlag> READS_AND_WRITES =
            Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.ACCESS, KeyFlag.UPDATE));
    private static final Set<KeyFlag> REMOVES = Collections.unmodifiableSet(EnumSet.of(KeyFlag.RM, KeyFlag.DELETE));
    private static final Set<KeyFlag> COMPARES_AND_REMOVES =
            Collections.unmodifiableSet(EnumSet.of(KeyFlag.RW, KeyFlag.DELETE));

    private static final StringCondition.Kind[] CONDITIONS = StringCondition.Kind.values();

    private StringKeyFlags() {}

    static Set<KeyFlag> ofSet(Args args) {
        if (args.hasWord(3, "GET")) {
            return READS_AND_WRITES;
        }
        return hasCondition(args, 3) ? COMPARES_AND_WRITES : OVERWRITES;
    }

    static Set<KeyFlag> ofDelex(Args args) {
        return hasCondition(args, 2) ? COMPARES_AND_REMOVES : REMOVES;
    }

    private static boolean hasCondition(Args args, int from) {
        for (StringCondition.Kind kind : CONDITIONS) {
            if (args.hasWord(from, kind.name())) {
                return true;
            }
        }
        return false;
    }
}
