// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.Args;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.FeedStream;
import io.meridian.router.route.Peers;
import java.util.List;

/** Peers for a cluster without other nodes. A test that needs one overrides the relevant methods. */
public class NoPeers implements Peers {
    @Override
    public FeedStream<FeedRequest> openFeed(String node, FeedStream<FeedUpdate> feed) {
        throw new UnsupportedOperationException("each node here has all replicas");
    }

    @Override
    public void submit(String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
        completion.failed(CommandBatch.Outcome.NOT_APPLIED, "no node " + node);
    }

    @Override
    public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
        completion.failed("no node " + node);
    }

    @Override
    public Runnable awaitWakeup(String node, WakeupRequest request, BlockedClients.Completion completion) {
        throw new IllegalStateException("no turns at " + node);
    }

    @Override
    public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
        throw new IllegalStateException(
                "no node " + node + " to ask for " + entry.position().group());
    }
}
