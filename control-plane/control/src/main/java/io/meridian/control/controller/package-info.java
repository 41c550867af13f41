// SPDX-License-Identifier: Apache-2.0
/**
 * The cluster controller: topology discovery and gossip, membership changes, switchover and failover (ADR 0051).
 *
 * <p>Start at {@link io.meridian.control.controller.MetadataLoader}. The Raft configuration changes that realize a
 * topology are made by the store.
 */
@NullMarked
package io.meridian.control.controller;

import org.jspecify.annotations.NullMarked;
