// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.history.Outcome;

/**
 * One produced record. In a transaction, the outcome and the times are those of the transaction's end.
 *
 * @param number rises with each record of the client
 * @param transaction the client's number for the transaction; 0 outside of one
 * @param offset as the producer was told; {@link #NO_OFFSET} if it was not
 */
public record Send(
        Client client,
        int number,
        int transaction,
        int partition,
        long offset,
        Outcome outcome,
        long callNanos,
        long returnNanos)
        implements Write {
    public static final long NO_OFFSET = -1;

    public String value() {
        return client.valueOf(number);
    }
}
