// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare;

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
 * @param rounds how often each figure is measured
 * @param time for how long each load is measured
 * @param warmUp for how long each load runs at least before it is measured
 * @param threads how many threads of redis-benchmark make the load
 * @param build the build that is measured
 * @param earlier a build that it is measured beside, instead of other systems
 * @param isInTurns whether all systems run at once and take turns, and not one after the other
 * @param folder for the data of all servers
 * @param keepsData whether data and logs stay there at the end
 * @param javaOpts options for Meridian's JVMs beside those of the launcher
 * @param quiet when figures count
 */
record Plan(
        List<Row> rows,
        int rounds,
        Duration time,
        Duration warmUp,
        int threads,
        Build build,
        Optional<Build> earlier,
        boolean isInTurns,
        Path folder,
        boolean keepsData,
        String javaOpts,
        QuietRule quiet) {
    /** The number of connections, and of clients of etcd. */
    static final int CLIENTS = 50;

    /** The length of a pipeline. */
    static final int PIPELINE = 16;

    /** The length of values, but for the row about memory. */
    static final int VALUE_BYTES = 100;

    /** How many keys there are, but for the row about memory. */
    static final long KEYS = 100_000;

    /** The shortest slice: in less time a load generator hardly begins. */
    private static final Duration SLICE_MIN = Duration.ofMillis(500);

    /** How long a load runs at a time while it warms up; those of the types find all but their own commands warm. */
    Duration slice(Load load) {
        Duration slice = warmUp.dividedBy(load.isOfTypes() ? 8L * Recorder.SLICES_MIN : Recorder.SLICES_MIN);
        return slice.compareTo(SLICE_MIN) < 0 ? SLICE_MIN : slice;
    }

    /** For how long at most a warm-up goes on only because servers still compile. */
    Duration compilingMax() {
        return warmUp.multipliedBy(6);
    }

    /** How long a turn is where builds or systems take turns: more of them tell more than longer ones. */
    Duration turn() {
        return time.dividedBy(2);
    }

    /** The loads that Meridian is measured with. */
    Set<Load> loads() {
        return keys().filter(key -> key.peer() == Peer.MERIDIAN)
                .map(FigureKey::load)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Whether nodes need certificates, because clients speak TLS. */
    boolean needsCertificates() {
        return loads().stream().anyMatch(Load::isOverTls);
    }

    /** The figures that the rows need, or those of the two builds. */
    Set<FigureKey> wanted() {
        Stream<FigureKey> wanted = earlier.isEmpty()
                ? keys()
                : loads().stream().flatMap(load -> Stream.of(load.of(Peer.MERIDIAN), load.of(Peer.EARLIER)));
        return wanted.collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Stream<FigureKey> keys() {
        return rows.stream().flatMap(Row::keys);
    }

    /** Whether all nodes start with what the JVM learnt in a rehearsal. */
    boolean nodesHaveCache() {
        return build.hasCache() && earlier.stream().allMatch(Build::hasCache);
    }
}
