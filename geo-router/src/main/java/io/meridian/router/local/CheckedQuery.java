// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.TokenCheck;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.query.CacheMisses;
import io.meridian.engine.query.LongQueryException;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Environment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries on a replica, and checks whether the result may be returned to a session.
 *
 * <p>Nodes do not see a key expire at the same instant. Until a log entry carries a later time, a session that saw the
 * key as expired could find it again on another node. Such a result is discarded, and the read goes to the leader,
 * which soon has that entry. The same applies to a state that is staler than the session allows.
 *
 * <p>Not thread-safe. The reads of one pipeline share an instance.
 */
public final class CheckedQuery implements Query {
    private final Environment environment;
    private @Nullable Query query;
    // Null for a wrapped query: whoever runs it knows the staleness.
    private @Nullable Replica replica;
    private Consistency level = Consistency.EVENTUAL;
    private int database;
    private long tokenGeneration = Provenance.NONE;
    private boolean mustBeShort;
    private boolean isLong;
    private @Nullable CacheMisses cacheMisses;
    private boolean isLocked;
    private boolean isAsleep;
    private boolean isTooStale;
    private boolean metUnsettled;
    private long stalenessMillis;
    // Whether the staleness measured last is also valid for the next query.
    private boolean isStalenessKnown;
    private boolean isTimed;
    private long nanos;

    public CheckedQuery(Environment environment) {
        this.environment = environment;
    }

    /** Creates an instance that times its queries. */
    static CheckedQuery timed(Environment environment) {
        CheckedQuery checked = new CheckedQuery(environment);
        checked.timed(true);
        return checked;
    }

    /**
     * Wraps a query that the caller runs on a replica itself.
     *
     * @param mustBeShort whether to abort the query if it {@link #isLong}
     */
    Query wrap(Query target, boolean mustBeShort) {
        this.query = target;
        this.mustBeShort = mustBeShort;
        return this;
    }

    /** Makes the following queries behave like a {@link TokenCheck}, without allocating one. */
    public void tokenGeneration(long generation) {
        tokenGeneration = generation;
    }

    /** Sets whether the following queries are timed, see {@link #nanos}. */
    public void timed(boolean isOn) {
        isTimed = isOn;
    }

    /**
     * Sets whether the next query arrived together with the previous one, for the same replica. If so, the previous
     * staleness is reused, which saves three clock reads: the replica can only have become fresher since both arrived.
     * A bounded read always measures again.
     */
    public void reuseStaleness(boolean isOn) {
        isStalenessKnown = isOn && stalenessMillis != Long.MAX_VALUE && !level.isLinearizable();
    }

    /** The run time of the last timed query, excluding the wait for the group's lock. */
    public long nanos() {
        return nanos;
    }

    /** An upper bound on the staleness of the state that the last query saw; Long.MAX_VALUE if unknown. */
    public long stalenessMillis() {
        return stalenessMillis;
    }

    /**
     * Runs a query and returns its reply, which may be an error. Returns null if the leader must be asked: the state is
     * staler than the level allows, the replica does not serve the keys, or a read above the eventual level met a key
     * that has only just expired.
     */
    @Nullable
    Reply run(Replica source, int databaseId, int number, Query target, Consistency consistency) {
        mustBeShort = false;
        return execute(source, databaseId, number, target, consistency);
    }

    /** Runs a query on a shared thread. Also returns null if the query {@link #isLong} or {@link #isLocked}. */
    public @Nullable Reply runShort(Replica source, int databaseId, int number, Query target, Consistency consistency) {
        mustBeShort = true;
        return execute(source, databaseId, number, target, consistency);
    }

    /** Whether the last query was aborted because it would have occupied its thread for too long. */
    boolean isLong() {
        return isLong;
    }

    /** The cold values with which the last query would not have been {@linkplain #isLong long}; otherwise null. */
    @Nullable
    CacheMisses cacheMisses() {
        return isLong ? cacheMisses : null;
    }

    /** Whether the last query did not run because the applier held the group's lock. */
    boolean isLocked() {
        return isLocked;
    }

    /** Whether the last query returned null because its database is asleep on the replica. */
    boolean isAsleep() {
        return isAsleep;
    }

    private @Nullable Reply execute(Replica source, int databaseId, int number, Query target, Consistency consistency) {
        query = target;
        replica = source;
        database = databaseId;
        level = consistency;
        isLong = false;
        isTooStale = false;
        metUnsettled = false;
        isStalenessKnown &= !consistency.isBounded();
        if (!isStalenessKnown) {
            stalenessMillis = Long.MAX_VALUE;
        }
        Reply reply;
        try {
            reply = mustBeShort ? source.tryRead(databaseId, number, this) : source.read(databaseId, number, this);
        } catch (CommandException refused) {
            reply = refused.reply();
        } catch (RuntimeException | StackOverflowError broken) {
            // Caught, because the caller may serve many clients: all of another node's reads arrive on one stream.
            reply = Reply.Failure.internalError(broken);
        }
        isLocked = reply == null;
        isAsleep = Errors.isAsleep(reply);
        query = null;
        replica = null;
        // The keys may have moved to this group in an entry that the replica has not applied yet. Or the replica was
        // removed from this node after the caller checked it.
        boolean isElsewhere = reply instanceof Reply.Failure
                && (reply.equals(Errors.KEYS_MOVING) || ValueVersion.isUnreadable(reply) || !source.isReadable());
        return isLong || isAsleep || isTooStale || isElsewhere || (metUnsettled && !consistency.isEventual())
                ? null
                : reply;
    }

    @Override
    public boolean isShort() {
        return mustBeShort;
    }

    @Override
    public Reply on(KeyspaceView keys) {
        isLong = false;
        Replica source = replica;
        if (level.isLinearizable()) {
            // The replica has applied the read index.
            stalenessMillis = 0;
        } else if (source != null && !isStalenessKnown) {
            // Measured under the group's lock. The state may have aged while the query waited for the lock, and after
            // its release the replica may be fresher than what was read.
            stalenessMillis = source.stalenessMillis();
            if (!level.allows(stalenessMillis)) {
                isTooStale = true;
                return Reply.NIL;
            }
            if (stalenessMillis == Long.MAX_VALUE) {
                stalenessMillis = source.estimatedStalenessMillis();
            }
        }
        if (tokenGeneration != Provenance.NONE && keys.databases().isRotatedSince(database, tokenGeneration)) {
            return Errors.TOKEN_ROTATED;
        }
        if (level.isLinearizable()) {
            keys.settleByEntriesOnly();
        }
        if (mustBeShort) {
            keys.requireShort();
        }
        long startNanos = isTimed ? environment.stopwatchNanos() : 0;
        try {
            Reply reply = Objects.requireNonNull(query).on(keys);
            return keys.cacheMisses() == null ? reply : abort(keys.cacheMisses());
        } catch (LongQueryException _) {
            return abort(null);
        } catch (RuntimeException failed) {
            if (keys.cacheMisses() == null) {
                throw failed;
            }
            return abort(keys.cacheMisses());
        } finally {
            metUnsettled = keys.sawUnconfirmedExpiry();
            if (isTimed) {
                nanos = environment.stopwatchNanos() - startNanos;
            }
        }
    }

    private Reply abort(@Nullable CacheMisses misses) {
        isLong = true;
        cacheMisses = misses;
        return Reply.NIL;
    }
}
