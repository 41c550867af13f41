// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.nio.ByteBuffer;

/**
 * An entry as the log keeps it.
 *
 * @param isOfRaft whether it is one of Raft's own, such as a change of the members: those are told when a log is opened
 * @param content from its position to its limit, neither of which the log moves
 */
public record LogRecord(long index, long term, boolean isOfRaft, ByteBuffer content) {}
