// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Spec;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.NewerRedis;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Every command in the table is either compared with a real Redis or listed here with a reason. */
class FamiliesTest {
    /** As many as in one run of DifferentialTest. */
    private static final int LINES = 20_000;

    private static final String HELP = "the HELP text is our own";
    private static final String SAVES = "Redis writes files for it; InfoCountsIT";
    private static final String CONNECTION = "RespDifferentialTest tests it over a socket";
    private static final String CLUSTER = "ClusterModeIT compares it with a Redis Cluster";
    private static final String BLOCKING = "BlockedClientsIT tests it over a socket";

    /** The commands that neither a generator nor local-lines.txt sends to Redis, with the reason. */
    private static final String USERS = "needs commands that build on each other; AclDifferentialTest";

    private static final Map<String, String> ELSEWHERE = Map.ofEntries(
            Map.entry("ACL|SETUSER", USERS),
            Map.entry("ACL|DELUSER", USERS),
            Map.entry("ACL|GETUSER", USERS),
            Map.entry("ACL|LIST", USERS),
            Map.entry("ACL|USERS", USERS),
            Map.entry("ACL|DRYRUN", USERS),
            Map.entry("ACL|HELP", HELP),
            Map.entry("ACL|CAT", "the reply is random, or depends on the command set; UsersTest"),
            Map.entry("ACL|GENPASS", "the reply is random, or depends on the command set; UsersTest"),
            Map.entry("ACL|WHOAMI", "specific to the connection or its node; UsersTest"),
            Map.entry("ACL|LOG", "specific to the connection or its node; UsersTest"),
            Map.entry("ACL|SAVE", "specific to the connection or its node; UsersTest"),
            Map.entry("ACL|LOAD", "specific to the connection or its node; UsersTest"),
            Map.entry("CLIENT|HELP", HELP),
            Map.entry("CLUSTER|HELP", HELP),
            Map.entry("COMMAND|HELP", HELP),
            Map.entry("CONFIG|HELP", HELP),
            Map.entry("LATENCY|HELP", HELP),
            Map.entry("MEMORY|HELP", HELP),
            Map.entry("MODULE|HELP", HELP),
            Map.entry("MODULE|LIST", "Redis has a built-in module; ServerCommandsTest"),
            Map.entry("LOLWUT", "it names the server; ServerCommandsTest"),
            Map.entry("SAVE", SAVES),
            Map.entry("BGSAVE", SAVES),
            Map.entry("BGREWRITEAOF", SAVES),
            Map.entry("LASTSAVE", SAVES),
            Map.entry("OBJECT|HELP", HELP),
            Map.entry("FUNCTION|HELP", HELP),
            Map.entry("PUBSUB|HELP", HELP),
            Map.entry("SCRIPT|HELP", HELP),
            Map.entry("SLOWLOG|HELP", HELP),
            Map.entry("XGROUP|HELP", HELP),
            Map.entry("XINFO|HELP", HELP),
            Map.entry("DISCARD", CONNECTION),
            Map.entry("EXEC", CONNECTION),
            Map.entry("MULTI", CONNECTION),
            Map.entry("QUIT", CONNECTION),
            Map.entry("RESET", CONNECTION),
            Map.entry("UNWATCH", CONNECTION),
            Map.entry("WATCH", CONNECTION),
            Map.entry("PSUBSCRIBE", CONNECTION),
            Map.entry("PUBLISH", CONNECTION),
            Map.entry("PUBSUB|CHANNELS", CONNECTION),
            Map.entry("PUBSUB|NUMPAT", CONNECTION),
            Map.entry("PUBSUB|NUMSUB", CONNECTION),
            Map.entry("PUBSUB|SHARDCHANNELS", CONNECTION),
            Map.entry("PUBSUB|SHARDNUMSUB", CONNECTION),
            Map.entry("PUNSUBSCRIBE", CONNECTION),
            Map.entry("SPUBLISH", CONNECTION),
            Map.entry("SSUBSCRIBE", CONNECTION),
            Map.entry("SUBSCRIBE", CONNECTION),
            Map.entry("SUNSUBSCRIBE", CONNECTION),
            Map.entry("UNSUBSCRIBE", CONNECTION),
            Map.entry("CLUSTER|COUNTKEYSINSLOT", CLUSTER),
            Map.entry("CLUSTER|GETKEYSINSLOT", CLUSTER),
            Map.entry("CLUSTER|INFO", CLUSTER),
            Map.entry("CLUSTER|KEYSLOT", CLUSTER),
            Map.entry("CLUSTER|MYID", CLUSTER),
            Map.entry("CLUSTER|MYSHARDID", CLUSTER),
            Map.entry("CLUSTER|NODES", CLUSTER),
            Map.entry("CLUSTER|REPLICAS", CLUSTER),
            Map.entry("CLUSTER|SHARDS", CLUSTER),
            Map.entry("CLUSTER|SLAVES", CLUSTER),
            Map.entry("CLUSTER|SLOTS", CLUSTER),
            Map.entry("READONLY", CLUSTER),
            Map.entry("READWRITE", CLUSTER),
            Map.entry("ASKING", CLUSTER),
            Map.entry("BLMOVE", BLOCKING),
            Map.entry("BLMPOP", BLOCKING),
            Map.entry("BLPOP", BLOCKING),
            Map.entry("BRPOP", BLOCKING),
            Map.entry("BRPOPLPUSH", BLOCKING),
            Map.entry("BZMPOP", BLOCKING),
            Map.entry("BZPOPMAX", BLOCKING),
            Map.entry("BZPOPMIN", BLOCKING),
            Map.entry("FCALL", CONNECTION),
            Map.entry("FCALL_RO", CONNECTION),
            Map.entry("FUNCTION|DELETE", CONNECTION),
            Map.entry("FUNCTION|DUMP", CONNECTION),
            Map.entry("FUNCTION|FLUSH", CONNECTION),
            Map.entry("FUNCTION|KILL", CONNECTION),
            Map.entry("FUNCTION|LIST", CONNECTION),
            Map.entry("FUNCTION|LOAD", CONNECTION),
            Map.entry("FUNCTION|RESTORE", CONNECTION),
            Map.entry("FUNCTION|STATS", CONNECTION),
            Map.entry("CLIENT|CACHING", CONNECTION),
            Map.entry("CLIENT|GETREDIR", CONNECTION),
            Map.entry("CLIENT|TRACKING", CONNECTION),
            Map.entry("CLIENT|TRACKINGINFO", CONNECTION),
            Map.entry("CLIENT|UNBLOCK", "needs a second connection; WaitingClientsTest"),
            Map.entry("CLIENT|ID", "ids differ between servers; ConnectionCommandsTest"),
            Map.entry("CLIENT|INFO", "fields differ between servers; ConnectionCommandsTest"),
            Map.entry("MEMORY|DOCTOR", "the advice is our own"),
            Map.entry("MEMORY|MALLOC-STATS", "specific to the allocator"),
            Map.entry("MEMORY|STATS", "IntrospectionIT compares its field names"),
            Map.entry("COMMAND", "Redis has more commands; CommandCommandsTest and CommandInfoGoldenTest"),
            Map.entry("COMMAND|COUNT", "Redis has more commands; CommandCommandsTest"),
            Map.entry("LATENCY|DOCTOR", "the text is our own; ObservedCommandsTest"),
            Map.entry("MONITOR", "depends on the clock; ObservedCommandsIT"),
            Map.entry("SLOWLOG|LEN", "depends on timing; ObservedCommandsTest"),
            Map.entry("TIME", "depends on the clock; ServerCommandsTest"));

    @Test
    void everyCommandIsComparedWithRedisOrListedHere() throws IOException {
        Set<String> commands = commands();
        Set<String> asked = drawn(Families.ALL);
        asked.addAll(localLines());

        Set<String> missing = new TreeSet<>(commands);
        missing.removeAll(asked);
        missing.removeAll(ELSEWHERE.keySet());
        assertThat(missing)
                .as("not in any generator or local-lines.txt, and not listed as tested elsewhere")
                .isEmpty();
        assertThat(ELSEWHERE.keySet())
                .as("listed as tested elsewhere, but is compared here or is not a command")
                .isSubsetOf(commands)
                .doesNotContainAnyElementsOf(asked);
    }

    @Test
    void aMissingGeneratorIsDetected() {
        assertThat(drawn(List.of(new KeyLines(), new StringLines())))
                .contains("LCS", "RPUSH", "OBJECT|FREQ")
                .doesNotContain("LPUSH", "OBJECT", "HGET");
    }

    /** All commands that a client may send, except those that Redis does not have. */
    private static Set<String> commands() {
        return AllCommands.TABLE.commands().stream()
                .map(Command::spec)
                .filter(spec -> Families.isInRedis(spec.family()) && !NewerRedis.isNewer(spec.since()))
                .filter(spec -> !spec.isContainer() || spec.accepts(1))
                .map(Spec::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> drawn(List<CommandGenerator> generators) {
        Draw draw = new Draw(1);
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < LINES; i++) {
            addName(draw.oneOf(generators).next(draw), names);
        }
        return names;
    }

    private static Set<String> localLines() throws IOException {
        Set<String> names = new TreeSet<>();
        try (InputStream file = Objects.requireNonNull(
                FamiliesTest.class.getResourceAsStream("/io/meridian/engine/family/local-lines.txt"))) {
            new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> addName(CommandLine.split(line), names));
        }
        return names;
    }

    /** Adds the line's command name, unless the line has an unknown name or a wrong arity. */
    private static void addName(List<Bytes> line, Set<String> names) {
        Args args = Args.of(line);
        AllCommands.TABLE
                .find(args)
                .map(Command::spec)
                .filter(spec -> spec.accepts(args.count()))
                .ifPresent(spec -> names.add(spec.name()));
    }
}
