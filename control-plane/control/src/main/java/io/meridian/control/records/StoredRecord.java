// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import com.google.protobuf.ByteString;

/**
 * One record of the {@link RecordStore}.
 *
 * @param revision increases with each change of any record, but may be reused after a failover or a restore
 */
public record StoredRecord(String key, long revision, ByteString value) {}
