// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static io.meridian.engine.command.Family.TOPIC;
import static io.meridian.engine.command.Flag.AUDITED;
import static io.meridian.engine.command.Flag.DANGEROUS;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.ESSENTIAL;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.SECRETS;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.Flag.USES_HIDDEN_KEYS;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The commands with which Redis clients use topics. */
public final class TopicClientCommands {
    private static final String SINCE = "0.3.0";
    private static final Flag[] ADDS = {DENYOOM, SECRETS, USES_HIDDEN_KEYS, ESSENTIAL};
    private static final Flag[] ADDS_FEED = {DANGEROUS, NOSCRIPT, NO_MULTI, AUDITED, USES_HIDDEN_KEYS};
    private static final Flag[] REMOVES_FEED = {DANGEROUS, NOSCRIPT, NO_MULTI, AUDITED, USES_HIDDEN_KEYS, REMOVES};
    private static final Flag[] LISTS_FEEDS = {DANGEROUS, NOSCRIPT, USES_HIDDEN_KEYS};

    public static final List<Command> ALL = Stream.of(
                    TOPIC.write("TOPIC.ADD", -3, NONE, SINCE, AddCommand::new, ADDS)
                            .onReplay(Replay.REPLAYED),
                    TOPIC.container("TOPIC.FEED", SINCE),
                    TOPIC.write("TOPIC.FEED|ADD", -4, NONE, SINCE, FeedCommands::add, ADDS_FEED)
                            .onReplay(Replay.MANUAL),
                    TOPIC.write("TOPIC.FEED|DEL", 3, NONE, SINCE, FeedCommands::delete, REMOVES_FEED)
                            .onReplay(Replay.REPLAYED),
                    TOPIC.read("TOPIC.FEED|LIST", 2, NONE, SINCE, _ -> FeedCommands::list, LISTS_FEEDS),
                    TOPIC.local("TOPIC.FEED|HELP", 2, SINCE, _ -> FeedCommands::help, LOADING, STALE))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_3))
            .toList();

    private TopicClientCommands() {}

    /** The argument that names a topic; throws if it is not a valid name. */
    static String topicAt(Args args, int index) {
        return withRedisErrors(() -> {
            if (args.lengthAt(index) > Topic.NAME_LENGTH_MAX || !Topic.isValidName(args.textAt(index))) {
                throw Topic.invalidName();
            }
            return args.textAt(index);
        });
    }

    /** Runs work that undoes its changes if it fails. The codes of {@link TopicError} become ERR. */
    static <T> T withRedisErrors(Supplier<T> work) {
        try {
            return work.get();
        } catch (CommandException refused) {
            throw TopicError.Refusal.of(refused.reply())
                    .map(refusal -> new CommandException("ERR " + refusal.reason()))
                    .orElse(refused);
        } catch (CorruptBytesException corrupt) {
            throw corrupt;
        } catch (RuntimeException bug) {
            // Every replica has failed alike and has undone the changes. Stopping would take down all other tenants.
            throw new CommandException(Reply.Failure.internalError(bug));
        }
    }
}
