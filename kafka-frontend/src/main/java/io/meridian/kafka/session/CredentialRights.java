// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.session;

import io.meridian.kafka.api.TopicRights;
import io.meridian.proto.KafkaCredentialRecord;
import io.meridian.proto.KafkaCredentialRecord.Permissions;

/** The rights of a Kafka credential from the management API. It may name any group or transactional id. */
record CredentialRights(KafkaCredentialRecord credential) implements TopicRights {
    private static final String WILDCARD = "*";

    @Override
    public boolean mayConsume(String topic) {
        return has(Permissions.CONSUME) && covers(topic);
    }

    @Override
    public boolean mayProduce(String topic) {
        return has(Permissions.PRODUCE) && covers(topic);
    }

    @Override
    public boolean isProducer() {
        return has(Permissions.PRODUCE);
    }

    @Override
    public boolean mayAdminister(String topic) {
        return has(Permissions.ALL) && covers(topic);
    }

    @Override
    public boolean mayUseGroup(String group) {
        return has(Permissions.CONSUME);
    }

    /** A group may have offsets in any topic. */
    @Override
    public boolean mayDeleteGroup(String group) {
        return has(Permissions.ALL) && credential.getTopic().equals(WILDCARD);
    }

    @Override
    public boolean mayTransact(String transactionalId) {
        return has(Permissions.PRODUCE);
    }

    private boolean has(Permissions needed) {
        return credential.getPermissions() == needed || credential.getPermissions() == Permissions.ALL;
    }

    private boolean covers(String topic) {
        String pattern = credential.getTopic();
        return pattern.endsWith(WILDCARD)
                ? topic.regionMatches(0, pattern, 0, pattern.length() - 1)
                : topic.equals(pattern);
    }
}
