// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.Reply;
import java.util.List;

/** A value that grows at its tail and that blocked readers follow: a stream. */
public interface AppendLog {
    /**
     * The oldest {@code max} of the last {@code count} entries, in ascending order, formatted as XREAD returns them.
     */
    List<Reply> tail(int count, int max);
}
