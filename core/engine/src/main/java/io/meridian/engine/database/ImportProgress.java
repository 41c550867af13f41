// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;

/**
 * The replicated progress of the last import into a database (ADR 0054).
 *
 * @param id chosen by the importer; 0 if there has been no import
 * @param commands how many of its commands were applied
 * @param untilMillis when the import times out, in group time; 0 once it has finished
 */
public record ImportProgress(long id, long commands, long untilMillis) {
    public static final ImportProgress NONE = new ImportProgress(0, 0, 0);

    /**
     * Whether the import still accepts commands. Until it ends, no key of its database is evicted or actively expired.
     */
    public boolean isActive(long nowMillis) {
        return untilMillis > nowMillis;
    }

    public void writeTo(ByteWriter out) {
        out.i64(id);
        out.varint(commands);
        out.i64(untilMillis);
    }

    public static ImportProgress readFrom(ByteReader in) {
        return new ImportProgress(in.i64(), in.varint(), in.i64());
    }
}
