// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

/**
 * A column that divides one system's figures by another's.
 *
 * @param unit follows the limit of a goal for this ratio
 */
public record Ratio(String title, String unit, TableColumn own, TableColumn peer) implements TableColumn {}
