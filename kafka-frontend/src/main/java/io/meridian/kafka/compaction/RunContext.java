// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.TopicOperation;
import java.io.IOException;

/** A run's access to its database, and its share of the node. Its methods block. */
interface RunContext {
    /** Runs a write or a linearizable read; throws CommandException if it is refused. */
    <R> R run(TopicOperation<R> operation);

    /** See {@link SegmentReader#read}. */
    Bytes read(Segment segment, Range range) throws IOException;

    /** Waits until the database's segments would survive the loss of the home region. Throws if they would not. */
    void awaitCopies() throws IOException;

    /** Counts work, in bytes, and waits until the node's rate allows for it. Throws if the run must stop. */
    void throttle(long bytes) throws IOException;

    /** Whether a phase of a run that has done this much work should end, to let another database have its turn. */
    boolean shouldYield(long bytes);
}
