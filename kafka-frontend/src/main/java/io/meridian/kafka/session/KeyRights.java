// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.session;

import io.meridian.engine.Args;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Permissions;
import io.meridian.kafka.api.TopicRights;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.ReadOnlyTopics;
import io.meridian.router.common.Access;

/**
 * Derives an ACL user's rights from what it may do with a stream at the key {@code topic:<name>},
 * {@code group:<name>} or {@code transaction:<id>}.
 *
 * @param isPublic whether anybody may have the user's token. A commit would then let anybody make a consumer skip
 *     records
 * @param readsTopics false if the database's owner has withdrawn the user's right to topics
 */
record KeyRights(Permissions permissions, CommandTable commands, boolean isPublic, boolean readsTopics)
        implements TopicRights {
    static KeyRights of(Access access, CommandTable commands) {
        boolean isPublic = access.isPublic();
        return new KeyRights(
                access.permissions(), commands, isPublic, !isPublic || grantOf(access) != ReadOnlyTopics.NO_TOPICS);
    }

    /** Whether change feeds are hidden from the user: they show the names of keys, which it may not list. */
    static boolean hidesFeeds(Access access) {
        return access.isPublic() && grantOf(access) != ReadOnlyTopics.ALL_TOPICS;
    }

    private static ReadOnlyTopics grantOf(Access access) {
        return access.definition()
                .record()
                .map(DatabaseRecord::getReadOnlyTopics)
                .orElse(ReadOnlyTopics.ORDINARY);
    }

    @Override
    public boolean mayConsume(String topic) {
        return readsTopics && allows("XRANGE", "topic:" + topic, "-", "+");
    }

    @Override
    public boolean mayProduce(String topic) {
        return allows("XADD", "topic:" + topic, "*", "value", "");
    }

    @Override
    public boolean mayAdminister(String topic) {
        // DEL needs only write access, which must not let a producer destroy what it cannot read.
        return mayConsume(topic) && mayProduce(topic) && allows("DEL", "topic:" + topic);
    }

    @Override
    public boolean mayUseGroup(String group) {
        return !isPublic && mayMonitorGroup(group);
    }

    @Override
    public boolean mayMonitorGroup(String group) {
        return readsTopics && allows("XRANGE", "group:" + group, "-", "+");
    }

    @Override
    public boolean mayDeleteGroup(String group) {
        return allows("DEL", "group:" + group);
    }

    @Override
    public boolean mayTransact(String transactionalId) {
        return allows("XADD", "transaction:" + transactionalId, "*", "value", "");
    }

    private boolean allows(String... words) {
        if (permissions.allowsEverything()) {
            return true;
        }
        Args line = Args.of(words);
        return permissions.denial(commands.require(line).spec(), line).isEmpty();
    }
}
