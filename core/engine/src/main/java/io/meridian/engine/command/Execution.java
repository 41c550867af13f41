// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.database.ImportProgress;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.script.ScriptCache;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the commands inside a transaction or script with the same checks as standalone commands.
 *
 * <p>Out-of-memory, type and reply-size checks are made here for every caller. A read-only execution answers writes
 * with an error. Use only under the group's lock.
 */
public interface Execution {
    /** The error for a command that scripts may not call. */
    Reply.Failure NOT_ALLOWED = new Reply.Failure("ERR This Redis command is not allowed from script");

    /**
     * The procedure's numbered database, including the changes so far. The view also supplies its clock and randomness.
     */
    KeyspaceView keys();

    /** The database's script cache; it may be changed only if this execution allows writes. */
    ScriptCache scripts();

    /**
     * Restricts what {@link #call} runs from now on.
     *
     * @param rights the caller's encoded ACL rights; empty allows everything
     * @param onlyKeys the only keys that commands may name; empty allows any
     */
    void limitTo(Bytes rights, Optional<List<Bytes>> onlyKeys);

    /** Decides how much memory a script may use before it starts; throws if it must not start. */
    default void admit(ScriptIntent script) {}

    /**
     * Runs work that changes state only through {@link #run} and {@link #call}. Other databases may be read meanwhile,
     * except during its writes.
     */
    default <T> T amongOtherDatabases(Supplier<T> work) {
        return work.get();
    }

    /** Whether a limit has been reached and all writes will be undone, so that further commands are pointless. */
    default boolean mustRollBack() {
        return false;
    }

    /** Why ACL rules would make {@link #call} reject a command; empty if it is allowed. */
    Optional<Denial> denial(Spec spec, Args line);

    /** A read-only execution with the same keys and permissions. */
    Execution readOnly();

    /** The approximate work units that the commands have used so far, which are charged to the script. */
    long workUnits();

    /** The spec of the named command at the group's feature level, ignoring its arguments; empty if it is unknown. */
    Optional<Spec> specOf(Args line);

    /**
     * Runs a command that the receiving node has already parsed, and returns its reply or error.
     *
     * <p>A command that this version does not understand stops the replica.
     */
    Reply run(int number, Args line);

    /**
     * Runs a command that a script has just built, and returns its reply or error.
     *
     * <p>Replicas may run different versions, so anything above the group's feature level is treated as unknown.
     *
     * @param line not parsed yet
     */
    Reply call(int number, Args line);

    /** The import state of the procedure's database; throws in a read-only execution. */
    Importing importing();

    /** Reports each later {@link #call} to an observer, including calls through {@link #readOnly}. */
    void observe(Observer observer);

    /** Observes a script's commands. Command lines are valid only during the callback. */
    interface Observer {
        /** Throws if the calling node does not offer a command; otherwise attaches what that node would have. */
        void admit(Spec command, Args line);

        void ran(Command command, int number, Args line, Reply reply);

        /** A known command was rejected before it ran. */
        void rejected(Spec command);

        /** A command was rejected by ACL rules. */
        void denied(Denial denial);
    }

    /** What an import needs besides the keyspace. */
    interface Importing {
        ImportProgress progress();

        void progress(ImportProgress now);

        /**
         * Replays a command from another server, within the limits of {@link #limitTo}, and returns its reply.
         *
         * <p>No key counts as expired: the source may have run the command long ago, and sends its own deletes for
         * expired keys.
         *
         * @param line not parsed yet
         */
        Reply replay(int number, Args line);

        /** Changes the hidden keys for a restore, and returns that reply or an error. Never offer this to clients. */
        Reply restoreHidden(Function<HiddenKeyspace, Reply> change);

        /** The same for the keys and functions that a restore stages beside the database's own. */
        Importing staging();
    }
}
