// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.plan;

import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.machine.QuietRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of a comparison.
 *
 * @param rows the rows of the table
 * @param peers the systems to measure; claims about any other system are skipped
 * @param rounds the number of measurements of each figure
 * @param turns the number of measured turns of each figure in a round, if systems take turns
 * @param time the duration of one measurement
 * @param warmUp the minimum warm-up of each load
 * @param large the settings of the loads with millions of keys
 * @param threads the load generator thread counts to try on each system
 * @param build the build under test
 * @param earlier an earlier build to compare with, instead of other systems
 * @param isInTurns whether all systems run together and take turns, rather than one after another
 * @param folder for the data of all servers
 * @param keepsData whether to keep data and logs afterwards
 * @param javaOpts extra JVM options for Meridian's nodes
 * @param quiet the rule for a valid measurement
 */
public record Plan(
        List<Row> rows,
        Set<Peer> peers,
        int rounds,
        int turns,
        Duration time,
        Duration warmUp,
        LargeLoads large,
        List<Integer> threads,
        Build build,
        Optional<Build> earlier,
        boolean isInTurns,
        Path folder,
        boolean keepsData,
        String javaOpts,
        QuietRule quiet) {
    /** The minimum number of warm-up slices. */
    public static final int SLICES_MIN = 4;

    /** The shortest slice; a load generator barely starts in less time. */
    private static final Duration SLICE_MIN = Duration.ofMillis(500);

    /** The number of rounds in which a load is measured. */
    public int roundsOf(Load load) {
        return load.isLarge() ? Math.min(rounds, large.rounds()) : rounds;
    }

    /** The length of one warm-up slice. Data type loads get shorter ones, because their shared code is already warm. */
    public Duration slice(Load load) {
        Duration slice = warmUp.dividedBy(load.isDataTypeCommand() ? 8L * SLICES_MIN : SLICES_MIN);
        return slice.compareTo(SLICE_MIN) < 0 ? SLICE_MIN : slice;
    }

    /** The longest that JIT compilation may extend a warm-up. */
    public Duration compilingMax() {
        return warmUp.multipliedBy(6);
    }

    /**
     * The length of one turn when builds or systems alternate; many short turns cancel drift better than a few long
     * ones.
     */
    public Duration turn() {
        return time.dividedBy(2);
    }

    /** The loads to run on Meridian. */
    public Set<Load> loads() {
        return keys().filter(key -> key.peer() == Peer.MERIDIAN)
                .map(FigureKey::load)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Whether the nodes need certificates for TLS clients. */
    public boolean needsCertificates() {
        return loads().stream().anyMatch(Load::isOverTls);
    }

    /** The figures to measure: those that the rows need or, with an earlier build, each load on both builds. */
    public Set<FigureKey> wanted() {
        Stream<FigureKey> wanted = earlier.isEmpty()
                ? keys()
                : keys().filter(key -> key.peer() == Peer.MERIDIAN)
                        .flatMap(key -> Stream.of(key, key.of(Peer.EARLIER)));
        return wanted.collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Stream<FigureKey> keys() {
        return rows.stream().flatMap(row -> row.claims(peers).stream()).flatMap(Claim::keys);
    }

    /** Whether all nodes start with an AOT cache. */
    public boolean nodesHaveCache() {
        return build.hasCache() && earlier.stream().allMatch(Build::hasCache);
    }
}
