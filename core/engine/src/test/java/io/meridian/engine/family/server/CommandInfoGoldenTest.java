// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.command.Command;
import io.meridian.engine.command.Spec;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.Unsupported;
import io.meridian.engine.testing.NewerRedis;
import io.meridian.engine.testing.differential.Families;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares the command table with Redis' COMMAND INFO. */
class CommandInfoGoldenTest {
    private final Map<String, GoldenCommand> golden = GoldenCommand.ofRedis();
    private final Map<String, GoldenCommand> newer = GoldenCommand.ofNewerRedis();

    @Test
    void goldenFileMatchesRedis() {
        try (RedisServer redis = RedisServer.start();
                RespConnection connection = redis.connect(2)) {
            GoldenCommand.assertGoldenIsOf(connection);
        }
    }

    @Test
    void everyRowMatchesRedis() {
        Map<String, GoldenCommand> known = new HashMap<>(golden);
        known.putAll(newer);
        List<String> wrong = new ArrayList<>();
        for (Command command : AllCommands.TABLE.commands()) {
            Spec spec = command.spec();
            GoldenCommand ours = GoldenCommand.of(spec);
            GoldenCommand theirs = known.get(spec.name());
            if (!Families.isInRedis(spec.family())) {
                continue;
            }
            if (theirs == null) {
                wrong.add(spec.name() + " is no command of Redis");
            } else if (!ours.equals(theirs)) {
                wrong.add("\n  ours  " + ours + "\n  redis " + theirs);
            }
        }

        assertThat(wrong).as("rows that differ from command-info.golden").isEmpty();
    }

    @Test
    void separatelyListedCommandsAreNewerThanThisRedis() {
        assertThat(newer.keySet()).doesNotContainAnyElementsOf(golden.keySet());
        assertThat(newer.values())
                .allSatisfy(command -> assertThat(NewerRedis.isNewer(command.since()))
                        .as(command.name())
                        .isTrue());
    }

    @Test
    void everyCommandOfRedisIsInTheTableOrUnsupported() {
        Set<String> missing = new TreeSet<>(golden.keySet());
        missing.removeAll(unsupported());
        for (Command command : AllCommands.TABLE.commands()) {
            missing.remove(command.spec().name());
        }

        assertThat(missing).as("neither a row nor in Unsupported").isEmpty();
    }

    @Test
    void everySummaryBelongsToACommand() {
        Set<String> names = new HashSet<>();
        AllCommands.TABLE.commands().forEach(command -> names.add(command.spec().name()));

        assertThat(names)
                .as("lines of command-summaries.txt")
                .containsAll(CommandSummaries.all().keySet());
    }

    @Test
    void noUnsupportedCommandIsInTheTable() {
        List<String> unsupported = unsupported();

        assertThat(unsupported).doesNotHaveDuplicates().isSubsetOf(golden.keySet());
        assertThat(AllCommands.TABLE.commands())
                .map(command -> command.spec().name())
                .as("take what the table now has out of Unsupported")
                .doesNotContainAnyElementsOf(unsupported)
                .doesNotContainAnyElementsOf(Unsupported.NEWER.stream()
                        .flatMap(group -> group.names().stream())
                        .toList());
    }

    @Test
    void theGoldenFileIsNotEmpty() {
        assertThat(golden).hasSizeGreaterThan(350);
    }

    private static List<String> unsupported() {
        return Unsupported.GROUPS.stream()
                .flatMap(group -> group.names().stream())
                .toList();
    }
}
