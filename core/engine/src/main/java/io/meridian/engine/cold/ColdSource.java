// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;

/** Reads cold values. Thread-safe. */
public interface ColdSource {
    ValueTypes types();

    /** Reads a record from the disk, and verifies it; throws {@link ColdValueException}. */
    Bytes read(ColdRecord record);

    /** Reads a value from the disk, past any cache. */
    default Value decode(ColdRecord record) {
        return types().read(new ByteReader(read(record)));
    }
}
