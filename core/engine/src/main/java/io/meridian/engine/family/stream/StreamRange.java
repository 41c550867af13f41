// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.option.ArgReader;

/**
 * The arguments of XRANGE and XREVRANGE.
 *
 * @param countMax {@link Long#MAX_VALUE} without COUNT
 */
record StreamRange(StreamId low, StreamId high, long countMax, boolean isAscending) {
    static StreamRange of(Args args, boolean isAscending) {
        StreamId low = StreamId.rangeStart(args.bytesAt(isAscending ? 2 : 3));
        StreamId high = StreamId.rangeEnd(args.bytesAt(isAscending ? 3 : 2));
        ArgReader options = new ArgReader(args, 4);
        long countMax = Long.MAX_VALUE;
        while (options.hasNext()) {
            if (!options.take("COUNT", 1)) {
                throw Errors.syntax();
            }
            countMax = Math.max(0, options.nextLong());
        }
        return new StreamRange(low, high, countMax, isAscending);
    }
}
