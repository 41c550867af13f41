// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.Session;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.redis.AddRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The subcommands of TOPIC.FEED, which manage a database's change feeds. */
final class FeedCommands {
    /**
     * Limit (feeds): Change feeds of a database | {FEEDS_MAX}, with patterns of {PATTERN_BYTES_MAX} | {@code ERR}
     *
     * <p>Each change of a key is matched against all feeds. Changing these limits needs a feature level.
     */
    private static final int FEEDS_MAX = 16;

    private static final int PATTERN_BYTES_MAX = 256;

    private static final Reply.Failure SEVERAL_HOMES = FailureKind.CROSSREGION.failure(
            "a change feed needs all keys in one group, but the database has a prefix with another home");

    private FeedCommands() {}

    /** {@code TOPIC.FEED ADD topic pattern [WITHVALUES]}. Adding the same feed again changes nothing. */
    static Command.Mutation add(Args args) {
        String topic = TopicClientCommands.topicAt(args, 2);
        Bytes pattern = args.bytesAt(3);
        boolean hasValues = args.count() == 5 && args.isWord(4, "WITHVALUES");
        if (args.count() > 4 && !hasValues) {
            throw Errors.syntax();
        }
        if (pattern.isEmpty() || pattern.length() > PATTERN_BYTES_MAX) {
            throw new CommandException("ERR the pattern must have 1 to " + PATTERN_BYTES_MAX + " bytes");
        }
        CommandPolicy policy = CommandPolicy.of(args.attached());
        return (keys, _) -> {
            if (keys.partialOwnership() != null) {
                return SEVERAL_HOMES;
            }
            ChangeFeed feed = new ChangeFeed(topic, keys.number(), pattern, hasValues, policy.limits(), false, 0);
            return TopicClientCommands.withRedisErrors(
                    () -> TopicCommands.stateOf(keys, policy.limits()).apply(state -> add(state, feed, policy)));
        };
    }

    private static Reply add(TopicState state, ChangeFeed feed, CommandPolicy policy) {
        Key key = Key.of(feed.topic());
        Optional<ChangeFeed> existing = state.tables().find(ChangeFeed.TABLE, key);
        if (existing.isPresent()) {
            ChangeFeed old = existing.get();
            boolean isSame = old.number() == feed.number()
                    && old.pattern().equals(feed.pattern())
                    && old.hasValues() == feed.hasValues();
            return isSame ? Reply.OK : new Reply.Failure("ERR topic " + feed.topic() + " already has another feed");
        }
        if (feedsOf(state).count() >= FEEDS_MAX) {
            return new Reply.Failure("ERR a database can have at most " + FEEDS_MAX + " feeds");
        }
        state.requireMemory();
        var _ = AddRecord.topicOf(state, feed.topic(), policy);
        state.tables().put(ChangeFeed.TABLE, key, feed);
        return Reply.OK;
    }

    /** {@code TOPIC.FEED DEL topic}, which keeps the topic and its records. */
    static Command.Mutation delete(Args args) {
        Key key = Key.of(TopicClientCommands.topicAt(args, 2));
        return (keys, _) -> {
            Tables tables = new Tables(keys.hiddenKeys());
            if (!tables.remove(ChangeFeed.TABLE, key)) {
                return Reply.ZERO;
            }
            if (keys.hiddenKeys().featureLevel() >= FeatureLevels.LEVEL_4) {
                tables.put(ChangeFeed.ENDED, key, true);
            }
            return Reply.ONE;
        };
    }

    /** {@code TOPIC.FEED LIST}. A restore or a failover may leave a feed in a database that has several homes. */
    static Reply list(KeyspaceView keys) {
        boolean hasOneHome = keys.partialOwnership() == null;
        return new Reply.Array(feedsOf(TopicCommands.stateOf(keys, TopicLimits.DEFAULT))
                .<Reply>map(feed -> new Reply.Pairs(List.of(
                        Reply.Bulk.of("topic"), Reply.Bulk.of(feed.topic()),
                        Reply.Bulk.of("db"), Reply.Int.of(feed.number()),
                        Reply.Bulk.of("pattern"), new Reply.Bulk(feed.pattern()),
                        Reply.Bulk.of("values"), new Reply.Truth(feed.hasValues()),
                        Reply.Bulk.of("complete"), new Reply.Truth(hasOneHome && !feed.isSuspended()))))
                .toList());
    }

    private static Stream<ChangeFeed> feedsOf(TopicState state) {
        return state.tables().rows(ChangeFeed.TABLE, Key.ROOT).map(Tables.Row::value);
    }

    static Reply help(Session session) {
        return Help.of(
                "TOPIC.FEED",
                "ADD <topic> <pattern> [WITHVALUES]",
                "    Append a record to the topic whenever a matching key of the selected database changes.",
                "DEL <topic>",
                "    End the topic's feed. The topic and its records stay.",
                "LIST",
                "    Return all feeds.");
    }
}
