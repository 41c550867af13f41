// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.family.NextVersion;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that supports more than its group's feature level rejects the newer commands before they leave the node. */
class FeatureLevelTest {
    private static final Reply.Failure BELOW =
            new Reply.Failure("ERR this needs feature level 6 of group us/0, which is at level 5 until these nodes "
                    + "support it: us-2 (not connected), us-3 (not connected)");

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final SingleNode node = SingleNode.open(NextVersion.TABLE);
    private final RouterSession session = node.router().loopContext(loop).open(Frontend.RESP, new SilentConnection());

    @AfterEach
    void close() {
        loop.shutdownNow();
        node.close();
    }

    private Reply run(String line) throws Exception {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        loop.submit(() -> session.execute(Args.of(line.split(" ")), reply::complete))
                .get();
        return reply.get(30, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT k v", "GETSET k v LOUD", "LOOK k"})
    void commandAboveTheFeatureLevelIsRejectedNamingTheLaggingNodes(String line) throws Exception {
        node.replica().level(NextVersion.LEVEL - 1, List.of("us-2 (not connected)", "us-3 (not connected)"));
        assertThat(run(line)).isEqualTo(BELOW);
        assertThat(run("GETSET k v")).isEqualTo(Reply.NIL);
        assertThat(run("MULTI")).isEqualTo(Reply.OK);
        assertThat(run(line)).isEqualTo(BELOW);
        assertThat(run("EXEC"))
                .isEqualTo(new Reply.Failure("EXECABORT Transaction discarded because of previous errors."));

        node.replica().level(NextVersion.LEVEL, List.of());

        assertThat(run(line)).isNotInstanceOf(Reply.Failure.class);
        assertThat(run("MULTI")).isEqualTo(Reply.OK);
        assertThat(run(line)).isEqualTo(Reply.QUEUED);
        assertThat(run("EXEC")).isInstanceOf(Reply.Array.class);
    }

    /** The command stays out of the log, where another version's parser might accept it. */
    @Test
    void parserErrorIsReturnedAtItsPositionInATransaction() throws Exception {
        run("MULTI");
        run("SET a 1");
        assertThat(run("SET a 2 XYZ")).isEqualTo(Reply.QUEUED);
        run("GET a");

        assertThat(run("EXEC")).isEqualTo(new Reply.Array(List.of(Reply.OK, Errors.SYNTAX, Reply.Bulk.of("1"))));
    }
}
