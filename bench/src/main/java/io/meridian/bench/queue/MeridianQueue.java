// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.client.Target;
import io.meridian.bench.system.HeapProbe;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The queue of a Meridian region's default database. */
record MeridianQueue(Column column, MeridianRegion region, Script producer) implements Contender {
    private static final String SETTINGS = "queue: {host-parallelism: " + Load.CONCURRENCY
            + ", destinations: {allow: \"" + Target.HOST + ", no-public\"}}\n";

    static MeridianQueue start(Setup setup, Column column, int voters) throws IOException, InterruptedException {
        MeridianRegion region = MeridianRegion.startWithSettings(
                voters,
                SETTINGS,
                setup.workspace().launcher(),
                setup.folderOf(column),
                setup.workspace().javaOpts());
        try {
            return new MeridianQueue(
                    column,
                    region,
                    Script.start(
                            setup,
                            "meridian-producer",
                            region.voters().getFirst().target().token()));
        } catch (IOException e) {
            region.close();
            throw e;
        }
    }

    /** Points the producer at the leader. It turns to the other nodes only after a failure. */
    @Override
    public void prepare() throws IOException, InterruptedException {
        producer.call(
                "connect",
                Stream.concat(Stream.of(region.leader()), region.voters().stream())
                        .map(MeridianRegion.Node::restPort)
                        .distinct()
                        .toList()
                        .toString());
    }

    @Override
    public List<Long> pids() {
        return region.pids();
    }

    @Override
    public long memoryBytes() throws IOException, InterruptedException {
        return HeapProbe.liveBytes(region.leader().pid());
    }

    @Override
    public void close() {
        producer.close();
        region.close();
    }
}
