// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.testing.differential.Families;
import io.meridian.testkit.Suite;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A command that uses keys without naming them needs one selector that allows both the command and those keys. */
final class UnnamedKeysTest {
    private static final Reply DOCUMENTS = Reply.Bulk.of("the secret documents");
    private static final String ONLY_EXISTS = "~own:* +@all (~secret:* +exists)";

    /** Every command that reaches keys through an index, by name. */
    private static final Map<String, String> INDEX_COMMANDS = Map.ofEntries(
            Map.entry("FT.AGGREGATE", "ft * LOAD *"),
            Map.entry("FT.ALIASADD", "new ft"),
            Map.entry("FT.ALIASDEL", "alias"),
            Map.entry("FT.ALIASLIST", "ft"),
            Map.entry("FT.ALIASUPDATE", "alias ft"),
            Map.entry("FT.ALTER", "ft SCHEMA ADD n NUMERIC"),
            Map.entry("FT.CREATE", "new PREFIX 1 secret: SCHEMA t TAG"),
            Map.entry("FT.CURSOR|DEL", "ft 1"),
            Map.entry("FT.CURSOR|READ", "ft 1"),
            Map.entry("FT.DROPINDEX", "ft DD"),
            Map.entry("FT.HYBRID", "ft SEARCH * VSIM @v $v"),
            Map.entry("FT.INFO", "ft"),
            Map.entry("FT.SEARCH", "alias *"),
            Map.entry("FT.TAGVALS", "ft t"),
            Map.entry("SEARCH.AGGREGATE", "own:index {} {}"),
            Map.entry("SEARCH.ALIASADD", "own:new secret:index"),
            Map.entry("SEARCH.ALIASDEL", "secret:alias"),
            Map.entry("SEARCH.COUNT", "own:alias {}"),
            Map.entry("SEARCH.CREATE", "own:new ON HASH PREFIX 1 secret: SCHEMA t TEXT"),
            Map.entry("SEARCH.DESCRIBE", "own:index"),
            Map.entry("SEARCH.DROP", "own:index"),
            Map.entry("SEARCH.QUERY", "own:index {}"),
            Map.entry("SEARCH.REINDEX", "own:index"),
            Map.entry("SEARCH.WAITINDEXING", "own:index"));

    private static final List<String> LISTINGS = List.of("FT._LIST", "SEARCH.LISTALIASES", "SEARCH.LISTINDEXES");

    private static RedisCli withIndexes(int level) {
        RedisCli redis = RedisCli.atLevel(level);
        redis.answerWith(_ -> DOCUMENTS);
        redis.run("FT.CREATE ft PREFIX 1 secret: SCHEMA t TAG").is(Reply.OK);
        redis.run("FT.ALIASADD alias ft").is(Reply.OK);
        redis.run("SEARCH.CREATE own:index ON HASH PREFIX 1 secret: SCHEMA t TEXT")
                .is(1);
        redis.run("SEARCH.CREATE secret:index ON HASH PREFIX 1 own: SCHEMA t TEXT")
                .is(1);
        redis.run("SEARCH.ALIASADD own:alias secret:index").is(1);
        redis.run("HSET secret:1 t hidden").is(1);
        return redis;
    }

    private static String runAs(RedisCli redis, String rules, String line) {
        return runAs(redis, "user", rules, line);
    }

    private static String runAs(RedisCli redis, String user, String rules, String line) {
        Args args = Args.of(CommandLine.split(line));
        args.attach(AclUser.NEW
                .with(CommandLine.split(rules))
                .rights(Bytes.of(user))
                .encoded());
        return redis.reply(args).toString();
    }

    static Stream<String> indexCommands() {
        return new TreeSet<>(INDEX_COMMANDS.keySet()).stream();
    }

    @Test
    void everyIndexCommandIsTested() {
        assertThat(AllCommands.TABLE.commands().stream()
                        .map(Command::spec)
                        .filter(spec ->
                                spec.has(Flag.USES_INDEX) && !spec.name().startsWith("FT.CONFIG"))
                        .map(Spec::name))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(indexCommands(), LISTINGS.stream()).toList());
    }

    @ParameterizedTest
    @MethodSource("indexCommands")
    void aSelectorGrantsDocumentsOnlyToItsOwnCommands(String name) {
        RedisCli redis = withIndexes(FeatureLevels.LEVEL_5);
        String line = name.replace('|', ' ') + " " + INDEX_COMMANDS.get(name);

        assertThat(runAs(redis, ONLY_EXISTS, line)).contains("NOPERM");
        assertThat(runAs(redis, "~own:* +@all (~secret:* +" + name + ")", line)).doesNotContain("Failure");
    }

    @Test
    void listingsHideWhatAnotherCommandsSelectorGrants() {
        RedisCli redis = withIndexes(FeatureLevels.LEVEL_5);

        for (String listing : LISTINGS) {
            assertThat(runAs(redis, ONLY_EXISTS, listing))
                    .isEqualTo(runAs(redis, "~own:* +@all", listing))
                    .isNotEqualTo(runAs(redis, "~own:* ~secret:* +@all", listing));
        }
    }

    @Test
    void thePublicUserNeedsScanForAnIndexWithoutAPrefix() {
        RedisCli redis = withIndexes(FeatureLevels.LEVEL_5);
        redis.run("FT.CREATE all SCHEMA t TAG").is(Reply.OK);

        assertThat(runAs(redis, Permissions.PUBLIC_USER, "+@read ~* -scan", "FT.SEARCH ft *"))
                .isEqualTo(DOCUMENTS.toString());
        assertThat(runAs(redis, Permissions.PUBLIC_USER, "+@read ~* -scan", "FT.SEARCH all *"))
                .contains("NOPERM");
        assertThat(runAs(redis, Permissions.PUBLIC_USER, "+@read ~* +scan", "FT.SEARCH all *"))
                .isEqualTo(DOCUMENTS.toString());
    }

    @Test
    void belowLevel5QueriesAreRefusedAndLoggedWritesReplayAsTheyDid() {
        RedisCli redis = withIndexes(FeatureLevels.LEVEL_4);

        assertThat(runAs(redis, ONLY_EXISTS, "FT.SEARCH ft *")).contains("NOPERM");
        assertThat(runAs(redis, ONLY_EXISTS, "SEARCH.QUERY own:index {}")).contains("NOPERM");
        assertThat(runAs(redis, ONLY_EXISTS, "FT.ALIASADD new ft")).isEqualTo(Reply.OK.toString());
    }

    /** The ACL check sees only the keys of a command's key specifications, so no other may be looked up. */
    @Test
    @Tag("scaled")
    void aReadLooksUpOnlyTheKeysThatItNames() {
        long seed = Suite.firstSeed();
        System.out.println("seed " + seed);
        Draw draw = new Draw(seed);
        RedisCli redis = new RedisCli();
        Set<String> checked = new TreeSet<>();
        Set<String> others = new TreeSet<>();
        for (int i = Suite.scaled(20_000, 200_000); i > 0; i--) {
            Args line = Args.of(draw.oneOf(draw.withProbability(0.3) ? Families.NEWER : Families.ALL)
                    .next(draw));
            try {
                switch (AllCommands.TABLE.require(line)) {
                    case Command.Write _ -> redis.reply(line);
                    case Command.Read read
                    when !isCheckedOtherwise(read.spec(), line) -> {
                        checked.add(read.spec().name());
                        if (!unnamedKeys(redis, read, line).isEmpty()) {
                            others.add(read.spec().name());
                        }
                    }
                    case Command.Read _, Command.Local _ -> {}
                }
            } catch (CommandException _) {
                // The generators also produce invalid commands.
            }
        }

        assertThat(checked).hasSizeGreaterThan(120);
        // KEYS shows only names, as in Redis. A compaction rule joins two series with the rights of its creator.
        assertThat(others).isSubsetOf("KEYS", "TS.GET", "TS.INFO", "TS.RANGE", "TS.REVRANGE");
    }

    private static boolean isCheckedOtherwise(Spec spec, Args line) {
        return spec.has(Flag.READS_ALL_KEYS)
                || spec.has(Flag.RUNS_COMMANDS)
                || spec.has(Flag.SCANS_ALL_KEYS)
                || Permissions.optionThatReadsAll(spec, line).isPresent();
    }

    private static Set<Bytes> unnamedKeys(RedisCli redis, Command.Read read, Args line) {
        KeyspaceView keys = redis.state().view(0, 0, redis.nowMillis(), 1);
        Set<Bytes> used = new HashSet<>();
        var _ = read.parser().parse(line).on((KeyspaceView) Proxy.newProxyInstance(
                KeyspaceView.class.getClassLoader(), new Class<?>[] {KeyspaceView.class}, (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof Bytes key) {
                        used.add(key.copy());
                    }
                    try {
                        return method.invoke(keys, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                }));
        read.spec().forEachKey(line, at -> used.remove(line.bytesAt(at)));
        return used;
    }
}
