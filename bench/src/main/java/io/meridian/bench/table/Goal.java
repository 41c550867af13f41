// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

import io.meridian.bench.docs.Relation;

/** A target for a row's value in one column. */
public record Goal(TableColumn column, Relation relation, double limit) {}
