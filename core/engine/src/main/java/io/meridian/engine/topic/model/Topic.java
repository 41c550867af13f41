// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.CommandException;
import io.meridian.engine.ordered.Key;

/** A topic, whose partitions are numbered from 0. */
public record Topic(String name, Id id, int partitions, TopicConfig config, long createdMillis) {
    public static final int NAME_LENGTH_MAX = 249;

    /**
     * Kafka's topic id.
     *
     * @param nonce tells apart topics that got the same number before and after a failover or a restore
     * @param number starts the keys of the topic's rows; positive, and never reused
     */
    public record Id(long nonce, long number) {
        public static final Id NONE = new Id(0, 0);
    }

    /** Names a topic by its id or, if that is {@link Id#NONE}, by its name. */
    public record Ref(String name, Id id) {
        public static Ref of(String name) {
            return new Ref(name, Id.NONE);
        }

        public static Ref of(Id id) {
            return new Ref("", id);
        }

        public boolean hasId() {
            return !id.equals(Id.NONE);
        }

        /** The error for a topic that does not exist. */
        public CommandException unknown() {
            return hasId()
                    ? TopicError.UNKNOWN_TOPIC_ID.because("no topic has this id")
                    : TopicError.UNKNOWN_TOPIC_OR_PARTITION.because("topic " + name + " does not exist");
        }
    }

    public long number() {
        return id.number;
    }

    /** The key of a partition's row, and the prefix of its other rows. */
    public Key keyOf(int partition) {
        return Key.of(id.number).then(partition);
    }

    public Topic withPartitions(int count) {
        return new Topic(name, id, count, config, createdMillis);
    }

    public Topic withConfig(TopicConfig changed) {
        return new Topic(name, id, partitions, changed, createdMillis);
    }

    public static boolean isValidName(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_LENGTH_MAX
                && !name.equals(".")
                && !name.equals("..")
                && name.chars().allMatch(Topic::isNameCharacter);
    }

    /** The error for a name that is not valid. It does not quote the name, which may be of any length. */
    public static CommandException invalidName() {
        return TopicError.INVALID_TOPIC_EXCEPTION.because(
                "invalid topic name: use 1 to " + NAME_LENGTH_MAX + " letters, digits, '.', '_' or '-'");
    }

    private static boolean isNameCharacter(int each) {
        return (each < 0x80 && Character.isLetterOrDigit(each)) || each == '.' || each == '_' || each == '-';
    }
}
