// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.api.TopicSession;
import java.net.InetAddress;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * Who makes a request about consumer groups.
 *
 * @param version of the Kafka request, on which some rules depend; {@link #NEWEST_VERSION} for other APIs
 */
public record GroupCaller(TopicSession session, String clientId, InetAddress address, int version) {
    public static final int NEWEST_VERSION = Short.MAX_VALUE;

    /**
     * Limit (groups): Group name | {GROUP_CHARS_MAX} characters | {@code INVALID_GROUP_ID}
     *
     * <p>A group's name is part of the key of each of its rows.
     */
    private static final int GROUP_CHARS_MAX = 512;

    static GroupCaller of(KafkaCall call) {
        return new GroupCaller(
                call.session(),
                Objects.requireNonNullElse(call.context().clientId(), ""),
                call.context().clientAddress(),
                call.version());
    }

    TopicRights rights() {
        return session.rights();
    }

    /** Why the caller cannot use a group; NONE if it can. Kafka allows an empty name, but not for members. */
    Errors errorFor(String group) {
        if (group.length() > GROUP_CHARS_MAX) {
            return Errors.INVALID_GROUP_ID;
        }
        return rights().mayUseGroup(group) ? Errors.NONE : Errors.GROUP_AUTHORIZATION_FAILED;
    }

    /** The same where the name must not be empty. */
    Errors errorForNamed(String group) {
        Errors error = errorFor(group);
        return error == Errors.NONE && group.isEmpty() ? Errors.INVALID_GROUP_ID : error;
    }

    void requireGroup(String group) {
        errorFor(group).maybeThrow();
    }

    void requireNamedGroup(String group) {
        errorForNamed(group).maybeThrow();
    }
}
