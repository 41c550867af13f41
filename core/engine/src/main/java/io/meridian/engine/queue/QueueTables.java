// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.Lane;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.queue.model.UrlGroup;

/** The tables of messages. They have the tags up to 63, schedules those up to 95, and workflows those up to 127. */
public final class QueueTables {
    /** The kinds of the alarms, by time, kind, number and name. */
    static final Table<Alarm.Kind> ALARMS = Table.of(Alarms.TAG, Alarm.Kind.class);

    /** One row. */
    static final Table<Totals.Stored> TOTALS = Table.of(1, Totals.Stored.class);

    /** One row. */
    public static final Table<SigningKeys> SIGNING_KEYS = Table.of(Table.SECRETS_TAG, SigningKeys.class);

    /** By number. A message stays until it leaves the log. */
    public static final Table<Message> MESSAGES = Table.of(3, Message.class);

    /** By the message's number. */
    public static final Table<Progress> PROGRESS = Table.of(4, Progress.class);

    /** By number. */
    public static final Table<Event> EVENTS = Table.of(5, Event.class);

    /** By time and the message's number. */
    public static final Table<DeadLetter> DEAD_LETTERS = Table.of(6, DeadLetter.class);

    /** By time and the message's number. */
    static final Table<Retention.Retired> RETIRED = Table.of(7, Retention.Retired.class);

    /** By name. */
    public static final Table<FifoQueue> FIFO_QUEUES = Table.of(8, FifoQueue.class);

    /** The numbers of QUEUED messages, by queue and number. */
    static final Table<Long> FIFO_BACKLOG = Table.of(9, Long.class);
    /** The numbers of the messages that FIFO queues have admitted, by queue and number. */
    static final Table<Long> FIFO_ADMITTED = Table.of(17, Long.class);

    /** By name. */
    public static final Table<Lane> LANES = Table.of(10, Lane.class);

    /** The numbers of READY messages, by lane and ticket. */
    static final Table<Long> LANE_BACKLOG = Table.of(11, Long.class);

    /** The names of the lanes that can send now, by turn. */
    static final Table<String> TURNS = Table.of(12, String.class);

    /** By lease id. */
    static final Table<Lease.Stored> LEASES = Table.of(13, Lease.Stored.class);

    /** The claims of ACTIVE messages, by lease id and number. */
    static final Table<Claim> CLAIMS = Table.of(14, Claim.class);

    /** By deduplication id. */
    static final Table<Publisher.DeduplicationEntry> DEDUPLICATION = Table.of(15, Publisher.DeduplicationEntry.class);

    /** By name. */
    public static final Table<UrlGroup> URL_GROUPS = Table.of(16, UrlGroup.class);

    /** While {@link ClockJumps} visits the alarms, one row: the key at which it continues. */
    static final Table<Bytes> CORRECTION = Table.of(18, Bytes.class);

    private QueueTables() {}
}
