// SPDX-License-Identifier: Apache-2.0
/**
 * The kinds of state that a database has besides its clients' keys, each declared once.
 *
 * <p>Start reading at {@link io.meridian.engine.part.DatabasePart}.
 *
 * <pre>
 * DatabasePart, PartSpec    one kind of state: how it is saved, moved, dropped and counted
 * ValuePart                 a part that is one immutable value per database
 * TablePart                 a part that also owns tables among the hidden keys, as the queue and the topics do
 * Parts, CoreParts          the list that the mechanisms iterate over; the parts that the keyspace itself needs
 * PartContext, KeyListeners what a part may use of its group
 * </pre>
 */
@NullMarked
package io.meridian.engine.part;

import org.jspecify.annotations.NullMarked;
