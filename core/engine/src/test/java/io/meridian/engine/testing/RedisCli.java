// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Session;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.query.DeferredRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An engine with one client, driven like redis-cli: {@code redis.run("SET n 10").is(OK)}.
 *
 * <p>Its clock stays at {@link #START_MILLIS} until {@link #pass} advances it. SELECT always works; other local
 * commands need a session.
 */
public final class RedisCli {
    /** 2033-05-18T03:33:20Z, a number that is easy to recognize. */
    public static final long START_MILLIS = 2_000_000_000_000L;

    /** With {@code -Dvalues.cold=true}, all values go cold before each command, unless that would take too long. */
    private static final long COLD_BYTES_MAX = Boolean.getBoolean("values.cold") ? 256 << 10 : 0;

    private static final int DATABASE = 0;
    private static final long ORIGIN = 1;

    public final HeapStorage storage = new HeapStorage();

    private final GroupState state;
    private final EntryWriter entries = new EntryWriter();
    private final Optional<Session> session;
    private Optional<Function<IndexRequest, Reply>> indexes = Optional.empty();
    private long nowMillis;
    private long index;
    private long reads;
    private int number;
    private List<Section> leading = List.of();

    public RedisCli() {
        this(START_MILLIS);
    }

    /** Starts the clock at this Unix time in milliseconds. */
    public RedisCli(long startMillis) {
        this(Optional.empty(), startMillis, FeatureLevels.KNOWN.highest());
    }

    /** Uses a session for local commands; all commands run on its selected database. */
    public RedisCli(Session session) {
        this(Optional.of(session), START_MILLIS, FeatureLevels.KNOWN.highest());
    }

    private RedisCli(Optional<Session> session, long startMillis, int level) {
        this(session, startMillis, GroupState.initialized(AllCommands.TABLE, 1, 1, level));
    }

    private RedisCli(Optional<Session> session, long startMillis, GroupState state) {
        this.session = session;
        this.nowMillis = startMillis;
        this.state = state;
        this.index = state.appliedIndex();
        state.coldValues().storage(storage);
    }

    /** An engine that continues from a state, such as one loaded from a snapshot. */
    public static RedisCli continuing(GroupState state) {
        return new RedisCli(Optional.empty(), state.epochMillis(), state);
    }

    /** An engine at an earlier feature level; the constructors use the highest. */
    public static RedisCli atLevel(int level) {
        return new RedisCli(Optional.empty(), START_MILLIS, level);
    }

    /** Runs one command line, split by {@link CommandLine}. */
    public Answer run(String line) {
        return runArgs(CommandLine.split(line));
    }

    public Answer runArgs(List<Bytes> args) {
        return new Answer(CommandLine.join(args), reply(args));
    }

    /** The same, but returns the raw reply. */
    public Reply reply(List<Bytes> words) {
        return reply(Args.of(words));
    }

    /** The same for a command with an attachment. */
    public Reply reply(Args args) {
        if (state.memoryBytes() < COLD_BYTES_MAX) {
            HeapStorage.force(state, () -> true);
        }
        try {
            if (args.count() == 2 && args.isWord(0, "SELECT") && session.isEmpty()) {
                number = (int) args.longAt(1);
                return Reply.OK;
            }
            Command command = state.commands().require(args);
            return switch (command) {
                case Command.Local local ->
                    (Reply) local.parser()
                            .parse(args)
                            .with(session.orElseThrow(() -> new IllegalStateException("no session for " + args)));
                case Command.Read read -> read(read, args);
                case Command.Write write -> write(write, args);
            };
        } catch (CommandException refused) {
            return refused.reply();
        }
    }

    /** Starts collecting keyspace notifications. */
    public void listen() {
        state.effects().interest(new Effects.Interest() {
            @Override
            public boolean wantsAny(int any) {
                return true;
            }

            @Override
            public boolean wantsAll(int database) {
                return true;
            }

            @Override
            public boolean wantsKey(Effects.Name key) {
                return true;
            }
        });
    }

    /** The channels and payloads of the notifications since the last call, for the given class letters. */
    public List<String> notifications(String kinds) {
        List<String> notifications = new ArrayList<>();
        for (Effects.Effect effect : state.effects().take().enqueue()) {
            if (effect instanceof Effects.Change change
                    && kinds.indexOf(change.event().kind()) >= 0) {
                for (Effects.Message message : List.of(change.toKeyspaceMessage(), change.toKeyeventMessage())) {
                    notifications.add(message.channel() + " " + message.content());
                }
            }
        }
        return notifications;
    }

    /** The state that the commands run on. */
    public GroupState state() {
        return state;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Advances the clock. */
    public void pass(long millis) {
        nowMillis += millis;
    }

    /** Sets the clock, which never goes backwards. */
    public void nowIs(long epochMillis) {
        nowMillis = Math.max(nowMillis, epochMillis);
    }

    private Reply read(Command.Read read, Args args) {
        KeyspaceView keys = state.view(DATABASE, selected(), nowMillis, EntryContext.mix(++reads));
        List<DeferredRead> deferred = new ArrayList<>();
        indexes.ifPresent(_ -> keys.deferTo(deferred::add));
        Reply reply = read.parser().parse(args).on(keys);
        return deferred.isEmpty() ? reply : indexes.orElseThrow().apply((IndexRequest) deferred.getFirst());
    }

    /** Lets queries use indexes. */
    public void answerWith(Function<IndexRequest, Reply> host) {
        indexes = Optional.of(host);
    }

    /** Like a leader: rejects an invalid command before logging it, and applies a valid one from the entry's bytes. */
    private Reply write(Command.Write write, Args args) {
        var _ = write.parser().parse(args);
        CommandBatch batch = new CommandBatch(ORIGIN, ++index);
        batch.ackedBelow(index);
        batch.write(DATABASE, selected(), write.spec(), args);
        entries.begin(nowMillis, EntryContext.mix(index));
        leading.forEach(entries::add);
        entries.add(batch);
        EntryCursor entry = state.open(index, entries.finish());
        leading.forEach(_ -> entry.applyNext(null));
        return entry.applyNext(null)[0];
    }

    /** Starts the entry of each further write with these sections, such as a memory budget. */
    public void precedeWrites(Section... sections) {
        leading = List.of(sections);
    }

    /** Runs active expiry, as a leader does periodically. */
    public void removeExpired() {
        if (state.earliestExpiry() <= nowMillis) {
            entries.begin(nowMillis, EntryContext.mix(++index));
            entries.add(new Section.Expire(Integer.MAX_VALUE));
            var _ = state.open(index, entries.finish()).applyNext(null);
        }
    }

    private int selected() {
        return session.map(open -> open.client().selected()).orElse(number);
    }
}
