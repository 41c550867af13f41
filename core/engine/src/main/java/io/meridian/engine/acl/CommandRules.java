// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import java.util.ArrayList;
import java.util.List;

/**
 * The commands that a user may run: all or none, modified by rules of which the last matching one wins.
 *
 * @param isAll whether the base is all commands, including those of future versions
 * @param rules each a sign and a lower-case name: {@code "+get"}, {@code "-config|set"}, {@code "+@read"}
 */
public record CommandRules(boolean isAll, List<String> rules) {
    public static final CommandRules NONE = new CommandRules(false, List.of());
    public static final CommandRules ALL = new CommandRules(true, List.of());

    public CommandRules {
        rules = List.copyOf(rules);
    }

    /** Appends a rule, which replaces earlier rules for the same command or its subcommands. */
    CommandRules with(String rule) {
        String name = rule.substring(1);
        if (name.equals("@all")) {
            return rule.startsWith("+") ? ALL : NONE;
        }
        List<String> kept = new ArrayList<>(rules);
        kept.removeIf(old -> old.substring(1).equals(name) || old.startsWith(name + "|", 1));
        kept.add(rule);
        return new CommandRules(isAll, kept);
    }

    /** These rules as ACL LIST shows them: {@code "-@all +get"}. */
    public String text() {
        return String.join(" ", isAll ? "+@all" : "-@all", String.join(" ", rules))
                .strip();
    }
}
