// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.AUDITED;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_ASYNC_LOADING;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Session;
import java.util.List;
import java.util.stream.Stream;

/**
 * SAVE, BGSAVE, BGREWRITEAOF and LASTSAVE (ADR 0071).
 *
 * <p>Every acknowledged write is already on disk, so a save only records a save point. None of these commands starts a
 * snapshot: a snapshot covers a whole group, so it would slow down the group's other databases.
 */
public final class PersistenceCommands {
    private static final Flag[] SAVES = {ADMIN, NOSCRIPT, NO_ASYNC_LOADING, AUDITED};
    private static final Flag[] SAVES_ALONE = {ADMIN, NOSCRIPT, NO_ASYNC_LOADING, AUDITED, NO_MULTI};

    public static final List<Command> ALL = Stream.of(
                    SERVER.local("SAVE", 1, "1.0.0", _ -> saving(Reply.OK), SAVES_ALONE),
                    SERVER.local("BGSAVE", -1, "1.0.0", PersistenceCommands::backgroundSave, SAVES),
                    SERVER.local("BGREWRITEAOF", 1, "1.0.0", _ -> _ -> rewriteScheduled(), SAVES),
                    SERVER.local("LASTSAVE", 1, "1.0.0", _ -> PersistenceCommands::lastSave, LOADING, STALE, FAST)
                            .categories(AclCategory.ADMIN, AclCategory.DANGEROUS))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_2))
            .toList();

    private PersistenceCommands() {}

    private static Exchange backgroundSave(Args args) {
        if (args.count() > 2 || (args.count() == 2 && !args.isWord(1, "SCHEDULE"))) {
            throw Errors.syntax();
        }
        return saving(new Reply.Status("Background saving started"));
    }

    /**
     * A local command runs only after the connection's earlier commands have been answered, so their writes are
     * covered.
     */
    private static Exchange saving(Reply reply) {
        return session -> {
            session.host().save(session);
            return reply;
        };
    }

    /** The next snapshot compacts the log, at the latest after {@code raft.snapshot-interval}. */
    private static Reply rewriteScheduled() {
        return new Reply.Status("Background append only file rewriting scheduled");
    }

    private static Reply lastSave(Session session) {
        return Reply.Int.of(session.host().lastSaveSeconds(session));
    }
}
