// SPDX-License-Identifier: Apache-2.0
/**
 * What the REST API for topics stores: the receipts that make a produce safe to repeat, and its consumer instances.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.instance.AppendAll} and
 * {@link io.meridian.engine.topic.instance.ConsumerInstance}.
 */
@NullMarked
package io.meridian.engine.topic.instance;

import org.jspecify.annotations.NullMarked;
