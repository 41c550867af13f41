// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import io.meridian.chaos.history.Place;
import io.meridian.chaos.network.Address;
import io.meridian.testkit.Program;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of nodes that the harness controls.
 *
 * <p>Any method may block. Faults on one node come from one thread. Closing stops every node and releases all
 * resources, even after a failed start, but keeps the logs.
 */
public interface Cluster extends AutoCloseable {
    /** The state into which the harness last put a node. */
    enum State {
        RUNNING,
        PAUSED,
        DOWN
    }

    /**
     * How a command or a node exited.
     *
     * @param status the exit status; 0 on success
     * @param output standard output and error; for a node, only the last lines
     */
    record Exit(int status, String output) {
        /** Runs a program to completion; kills it after the timeout. */
        static Exit of(ProcessBuilder program, Duration timeout) {
            Program.Result result = Program.run(program, timeout);
            return new Exit(result.status(), result.output().strip());
        }
    }

    ClusterLayout layout();

    /** The edge nodes. They are not in the layout, but are started, stopped and reached by name like other nodes. */
    default List<String> edges() {
        return List.of();
    }

    /** Where a client of this node is. Edges have no region. */
    default Place placeOf(String node) {
        return new Place(edges().contains(node) ? "" : layout().regionOf(node), node);
    }

    /** Starts every node, without waiting for it to answer. */
    void start();

    /** Restarts a node that is down, with its data. */
    void start(String node);

    /** Kills a running or paused node, like kill -9. */
    void kill(String node);

    /** Freezes a running node, like SIGSTOP. Its connections stay open. */
    void pause(String node);

    /** Resumes a paused node, like SIGCONT. */
    void resume(String node);

    /**
     * Runs a CLI command as an operator would: next to a running node, with that node's configuration.
     *
     * <p>Waits for the command to exit, and kills it after the timeout.
     */
    Exit run(String node, Duration timeout, String... command);

    /** Waits for an expected exit of a running node, and marks it as down. Empty if it is still running. */
    Optional<Exit> awaitExit(String node, Duration timeout);

    /** All output of a node since the cluster was created; empty if it never started. */
    String log(String node);

    State state(String node);

    Infrastructure infrastructure();

    /** The address for Redis clients. It is stable across restarts. */
    Address resp(String node);

    /** The address for HTTP clients. It is stable across restarts. */
    Address rest(String node);

    /** Describes each node that exited unexpectedly, with its exit status and its log. */
    List<String> unexpectedExits();

    @Override
    void close();
}
