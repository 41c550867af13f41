// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.Bytes;

/**
 * The cluster metadata as the metadata group stores it; opaque to the engine.
 *
 * @param version only a higher version replaces this one; 0 if there is no document
 */
public record MetadataDocument(long version, Bytes bytes) {
    public static final MetadataDocument NONE = new MetadataDocument(0, Bytes.EMPTY);
}
