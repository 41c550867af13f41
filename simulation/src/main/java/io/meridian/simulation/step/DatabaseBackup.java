// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.simulation.cluster.Database;

/** A backup of one database that has completed. */
public record DatabaseBackup(Database database, String id, long requestedNanos, long doneNanos) {}
