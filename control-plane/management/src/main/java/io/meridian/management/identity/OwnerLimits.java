// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

/**
 * How much one account or team may have.
 *
 * @param dedicated how many of its databases may have a group of their own
 * @param regionSets for how many combinations of regions an account may have a shared group added
 * @param teams how many teams an account may own
 */
public record OwnerLimits(
        int databases, int dedicated, int regionSets, int teams, int members, int apiKeys, int auditEntries) {}
