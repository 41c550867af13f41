// SPDX-License-Identifier: Apache-2.0
/**
 * The files that hold the records of topics on one replica: writing, reading, syncing and deleting them.
 *
 * <p>A file's size says nothing about its content. Only its {@code Extents} are valid, and after a restart only those
 * that the {@code ExtentList} records as synced. Every read is verified against a hash chain and batch checksums.
 *
 * <p>Start reading at {@link io.meridian.store.segment.SegmentFolder}.
 */
@NullMarked
package io.meridian.store.segment;

import org.jspecify.annotations.NullMarked;
