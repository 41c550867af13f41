// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import io.meridian.store.lost.LostWrite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds the lost writes whose user could not make them now. Only writes from feature level 4 name their user. Not
 * thread-safe; its methods throw ControlException.
 */
final class RevokedCallers {
    private final Catalog catalog;
    private final CommandTable commands;
    private final Function<Database, AclUsers> currentUsers;
    // By database, as of its first use, so that the count and the replay agree.
    private final Map<Integer, AclUsers> firstUsers = new HashMap<>();

    /** @param currentUsers reads a database's users from its main group's leader */
    RevokedCallers(Catalog catalog, CommandTable commands, Function<Database, AclUsers> currentUsers) {
        this.catalog = catalog;
        this.commands = commands;
        this.currentUsers = currentUsers;
    }

    boolean isRevoked(LostWrite write) {
        return isRevoked(write, firstUsers);
    }

    /** Stops a replay if the user of one of its next writes has been revoked since it began. */
    void requireAllowed(List<LostWrite> writes) throws ReplayStoppedException {
        Map<Integer, AclUsers> now = new HashMap<>();
        if (writes.stream().anyMatch(write -> isRevoked(write, now))) {
            throw new ReplayStoppedException("the next writes are held back: " + Hold.REVOKED.reason());
        }
    }

    private boolean isRevoked(LostWrite write, Map<Integer, AclUsers> known) {
        Caller caller = write.commands().isEmpty()
                ? null
                : CommandCodec.provenanceOf(write.item()).caller();
        Database database =
                caller == null ? null : catalog.find(write.database()).orElse(null);
        if (caller == null || database == null) {
            return false;
        }
        if (caller.isCredential()) {
            return database.kafkaCredentials().stream()
                    .noneMatch(credential -> AclUsers.hashOfName(Bytes.of(credential.getUser())) == caller.name());
        }
        AclUsers users = known.computeIfAbsent(database.id(), _ -> currentUsers.apply(database));
        // The connection is gone, so nothing is left that could outlive the password.
        return caller.needingPassword().refusal(users, commands, write.content()) != null
                || (users.changeOf(caller.name()) == null && isRemovedFromFile(caller, database));
    }

    /** The tokens of a managed database are left to {@link Hold#ROTATED}. */
    private static boolean isRemovedFromFile(Caller caller, Database database) {
        if (database.isManaged() || caller.password() == 0) {
            return false;
        }
        User user = database.users().stream()
                .filter(one -> AclUsers.hashOfName(Bytes.of(one.name())) == caller.name())
                .findFirst()
                .orElse(null);
        // The anonymous database's default user accepts any password, and is not in the file.
        return user == null
                ? caller.name() != AclUsers.hashOfName(AclUsers.DEFAULT)
                : !caller.hasUsed(user.token().sha256());
    }
}
