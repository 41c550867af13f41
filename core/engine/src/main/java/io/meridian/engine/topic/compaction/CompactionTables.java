// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.topic.TopicState;

/** The tables of compaction. The staged segment is the row {@link TopicState#STAGED_SEGMENT}. */
final class CompactionTables {
    /** By topic number and partition, for each compacted partition that has had records. */
    static final Table<CompactionProgress> PROGRESS = Table.of(170, CompactionProgress.class);

    /** The partitions that are due or being compacted, by topic number and partition: since when. */
    static final Table<Long> DUE = Table.of(171, Long.class);

    /** Has one row, while a partition is being compacted. */
    static final Table<CompactionRuns.Run> RUN = Table.of(172, CompactionRuns.Run.class);

    /** Has one row: the key of the partition of the latest run. The due partitions take turns from there. */
    static final Table<Bytes> TURN = Table.of(173, Bytes.class);

    /** Has one row: when the database was last found short of disk quota. */
    static final Table<Long> SHORTAGE = Table.of(174, Long.class);

    /** Has one row, if that has happened again too soon for another reaction. */
    static final Table<Boolean> PENDING_SHORTAGE = Table.of(175, Boolean.class);

    private CompactionTables() {}
}
