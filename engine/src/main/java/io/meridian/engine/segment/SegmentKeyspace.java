// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.HiddenKeyspace;

/** A database's hidden keys, with the effects of a change to its topics. Only a mutation may call these methods. */
public interface SegmentKeyspace extends HiddenKeyspace {
    /** Has the store write a batch at the end of a segment. This cannot be undone. */
    void append(Segment before, BatchHeader header, Bytes records);

    /** Wakes the consumers that wait for a topic. */
    void topicChanged(long topic);
}
