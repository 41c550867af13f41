// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import io.meridian.bench.client.Target;
import io.meridian.bench.load.RepeatedCommand;
import java.util.List;

/**
 * A command that a load generator sends repeatedly.
 *
 * @param args the command and its arguments; {@link #ANY} is replaced by a random number below the key count
 * @param connections the number of connections
 * @param pipeline the number of commands that a connection sends at a time
 * @param level Meridian's consistency level for a read; empty for a write
 * @param fixture writes the data that the command needs
 * @param subscribers the number of subscribers to the channel named by the first argument
 */
public record Request(
        List<String> args, int connections, int pipeline, String level, Fixture fixture, int subscribers) {
    /** The placeholder that redis-benchmark replaces with twelve random digits. */
    static final String ANY = RepeatedCommand.ANY;

    private static final String DEFAULT = "default";
    private static final String EVENTUAL = "eventual";
    private static final String LINEARIZABLE = "linearizable";

    static Request read(String... args) {
        return new Request(List.of(args), Workload.CLIENTS, 1, EVENTUAL, Fixture.NONE, 0);
    }

    static Request write(String... args) {
        return new Request(List.of(args), Workload.CLIENTS, 1, "", Fixture.NONE, 0);
    }

    Request pipelined() {
        return new Request(args, connections, Workload.PIPELINE, level, fixture, subscribers);
    }

    Request withConnections(int clients) {
        return new Request(args, clients, pipeline, level, fixture, subscribers);
    }

    Request linearizable() {
        return new Request(args, connections, pipeline, LINEARIZABLE, fixture, subscribers);
    }

    /** The same read at the database's default level. */
    Request atDefaultLevel() {
        return new Request(args, connections, pipeline, DEFAULT, fixture, subscribers);
    }

    Request withFixture(Fixture other) {
        return new Request(args, connections, pipeline, level, other, subscribers);
    }

    Request withSubscribers(int clients) {
        return new Request(args, connections, pipeline, level, fixture, clients);
    }

    public boolean isWrite() {
        return level.isEmpty();
    }

    /** Whether this is a linearizable read, which Redis and Valkey do not have. */
    public boolean isLinearizable() {
        return level.equals(LINEARIZABLE);
    }

    /** The target for a Meridian node, with a user that reads at this request's consistency level. */
    public Target at(Target node) {
        return isWrite() || level.equals(DEFAULT) ? node : node.withConsistency(level);
    }
}
