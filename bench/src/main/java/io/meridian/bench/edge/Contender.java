// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.client.Target;

/** The edge or the replica, as its local clients reach it. */
record Contender(Column column, Target target, int restPort, long pid) {}
