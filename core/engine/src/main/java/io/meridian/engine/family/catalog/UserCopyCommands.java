// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.catalog;

import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import java.util.List;

/** The internal command that copies a split database's users from its main group to its further groups. */
public final class UserCopyCommands {
    private static final String SINCE = "0.4.0";

    /** It is flagged as a removal, so that a full disk keeps no user's access. */
    private static final Flag[] FLAGS = {Flag.FROM_NODES, Flag.ADMIN, Flag.NOSCRIPT, Flag.NO_MULTI, Flag.REMOVES};

    static final List<Command> ALL =
            List.of(MERIDIAN.write("MERIDIAN|USERS-COPY", 4, NONE, SINCE, UserCopyCommands::copy, FLAGS)
                    .onReplay(Replay.IGNORED)
                    .atLevel(FeatureLevels.LEVEL_4));

    private UserCopyCommands() {}

    /**
     * The reply to {@link #copyLine}.
     *
     * @param keptVersion that of a different copy which the group has kept; 0 if there is none
     */
    public record Copied(long keptVersion, DatabaseStatus status) {
        /** Decodes a reply that is not an error. */
        public static Copied of(Reply reply) {
            List<Reply> items = ((Reply.Array) reply).items();
            return new Copied(
                    ((Reply.Int) items.getFirst()).value(),
                    DatabaseStatus.decoded(((Reply.Bulk) items.getLast()).bytes()));
        }
    }

    /** Builds the command that stores {@link AclUsers#encoded} as a copy. It is sent with the system's id. */
    public static Args copyLine(int id, Bytes users) {
        return Args.of(List.of(Bytes.of("MERIDIAN"), Bytes.of("USERS-COPY"), Bytes.of(Integer.toString(id)), users));
    }

    private static Mutation copy(Args args) {
        int id = CatalogCommands.idAt(args);
        Bytes encoded = args.bytesAt(3);
        try {
            var _ = AclUsers.readFrom(new ByteReader(encoded));
        } catch (CorruptBytesException _) {
            throw Errors.syntax();
        }
        return (keys, _) -> {
            // Decoded again, because the state takes the object over.
            long keptVersion = keys.databaseSteps().copyUsers(id, AclUsers.readFrom(new ByteReader(encoded)));
            return new Reply.Array(List.of(
                    Reply.Int.of(keptVersion), DatabaseStatus.of(keys, id).toReply()));
        };
    }
}
