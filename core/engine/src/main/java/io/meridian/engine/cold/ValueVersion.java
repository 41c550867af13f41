// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import io.meridian.engine.Bytes;

/** Names one version of a key's value, which is the same on all replicas. */
public record ValueVersion(int database, int number, Bytes key, long version) {}
