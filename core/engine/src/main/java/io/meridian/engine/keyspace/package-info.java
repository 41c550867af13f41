// SPDX-License-Identifier: Apache-2.0
/**
 * The keyspace: key storage, expiry, eviction sampling and copy-on-write snapshots.
 *
 * <p>Imports values, never commands. It reaches all other state through {@link io.meridian.engine.part.Parts}.
 * Start reading at {@link io.meridian.engine.keyspace.Keyspace}.
 *
 * <pre>
 * GroupKeys -- database, number --&gt; NumberedKeys = KeyTable (TableSegment: tags, slots, stamps) + two ExpiryIndex
 *                                                  slot = PackedString (key and short string; in Slabs) | KeyEntry
 * NumberedView, NumberedKeyspace   what one command reads and changes; expired keys are hidden here
 * ActiveExpiry, EvictionSample     remove expired keys; choose keys to evict
 * Flushes                          remove or swap whole key tables
 * Databases, Residency             which databases have keys, and which of them are in memory
 * HiddenKeys, HiddenTables         the rows of the parts: what one command sees; who is told of a change
 * DatabaseContents                 what concerns the keys and all parts of a database together
 * KeysSnapshot, KeysLoader         save and load keys; a SnapshotPart keeps old values until the scan reaches them
 * OutboundKeys, MoveSteps          copy keys to another group; receive or give up keys
 * </pre>
 */
@NullMarked
package io.meridian.engine.keyspace;

import org.jspecify.annotations.NullMarked;
