// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.session;

import io.meridian.engine.Args;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Denial;
import io.meridian.engine.command.Permissions;
import io.meridian.kafka.api.TopicRights;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.ReadOnlyTopics;
import io.meridian.router.common.Access;

/**
 * Derives an ACL user's rights from what it may do with a stream at the key {@code topic:<name>},
 * {@code group:<name>} or {@code transaction:<id>}.
 */
record KeyRights(Access access, CommandTable commands) implements TopicRights {
    /** A read-only token needs the owner's grant, or the right to list keys. */
    @Override
    public boolean mayReadFeeds() {
        return access.permissions().allowsEverything()
                || access.definition().users().stream()
                        .noneMatch(user -> user.isReadOnly() && user.name().equals(access.user()))
                || grant() == ReadOnlyTopics.ALL_TOPICS
                || allows("SCAN", "0");
    }

    /** The topics that the owner lets the public token read. */
    private ReadOnlyTopics grant() {
        return access.definition()
                .record()
                .filter(_ -> access.isPublic())
                .map(DatabaseRecord::getReadOnlyTopics)
                .orElse(ReadOnlyTopics.ORDINARY);
    }

    @Override
    public boolean mayConsume(String topic) {
        return grant() != ReadOnlyTopics.NO_TOPICS && allows("XRANGE", "topic:" + topic, "-", "+");
    }

    @Override
    public boolean mayProduce(String topic) {
        return allows("XADD", "topic:" + topic, "*", "value", "");
    }

    /** Considers the command rules alone: a key pattern may match a topic that does not exist yet. */
    @Override
    public boolean isProducer() {
        Args line = Args.of("XADD", "topic:", "*", "value", "");
        return access.permissions()
                .denial(commands.require(line).spec(), line)
                .filter(denial -> denial.reason() == Denial.Reason.COMMAND)
                .isEmpty();
    }

    @Override
    public boolean mayAdminister(String topic) {
        // DEL needs only write access, which must not let a producer destroy what it cannot read.
        return mayConsume(topic) && mayProduce(topic) && allows("DEL", "topic:" + topic);
    }

    @Override
    public boolean mayUseGroup(String group) {
        // With a public token, a commit would let anybody make a consumer skip records.
        return !access.isPublic() && mayMonitorGroup(group);
    }

    @Override
    public boolean mayMonitorGroup(String group) {
        return grant() != ReadOnlyTopics.NO_TOPICS && allows("XRANGE", "group:" + group, "-", "+");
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
        Permissions permissions = access.permissions();
        if (permissions.allowsEverything()) {
            return true;
        }
        Args line = Args.of(words);
        return permissions.denial(commands.require(line).spec(), line).isEmpty();
    }
}
