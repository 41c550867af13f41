// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.instance;

import io.meridian.engine.ordered.Table;

/** The tables of this package. */
final class RestTables {
    /** By node and slot; see {@link AppendAll.Id}. */
    static final Table<AppendAll.Receipt> RECEIPTS = Table.of(190, AppendAll.Receipt.class);

    /** By group and name. */
    static final Table<ConsumerInstance.Stored> INSTANCES = Table.of(191, ConsumerInstance.Stored.class);

    /** Has one row while the other tables have any: when {@link RestExpiry} examines them next. */
    static final Table<Long> NEXT_EXPIRY = Table.of(192, Long.class);

    private RestTables() {}
}
