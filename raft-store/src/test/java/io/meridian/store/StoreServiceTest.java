// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.JoinRequest;
import io.meridian.proto.JoinResponse;
import io.meridian.store.disk.PeerDisks;
import io.meridian.store.eviction.PeerMemory;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.membership.JoinClient;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerSecret;
import io.meridian.store.segment.NodeSegments;
import io.meridian.store.segment.repair.SegmentServer;
import io.meridian.store.time.WallClocks;
import io.meridian.time.NodeClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreServiceTest {
    @TempDir
    Path directory;

    /** It has not asked the learners for copies yet, and may be the only voter that can reach them. */
    @Test
    void anEmptyReplicaThatIsStillOpeningRemembersNoVoter() throws Exception {
        ReplicaFolder folder = ReplicaFolder.open(directory, "shop", "c", "us/0", List.of("a", "b", "c"));

        assertThat(askToRemember(Map.of("us/0", folder), true, 1)).isEqualTo(JoinClient.OPENING.name());
        assertThat(folder.remember("a", "replica-of-a", false)).isEmpty();
    }

    @Test
    void aNodeReportsWhetherItHasFilesOfAGroupThatIsNotOpen() {
        assertThat(askToRemember(Map.of(), true, 1)).isEqualTo(JoinClient.OPENING.name());
        assertThat(askToRemember(Map.of(), false, 1)).isEqualTo(JoinClient.NOT_OPEN_YET.name());
        assertThat(askToRemember(Map.of(), true, 0))
                .as("what older builds wait for")
                .isEqualTo(JoinClient.NOT_OPEN_YET.name());
    }

    /** Returns the remembered replica id, or the error code. */
    private static String askToRemember(Map<String, ReplicaFolder> folders, boolean hasFiles, long version) {
        NodeClock clock = NodeClock.ofSystem();
        StoreService service = new StoreService(
                identity("c"),
                clock,
                new WallClocks(clock),
                new PeerDisks(),
                new PeerMemory(),
                Map.of(),
                folders,
                group -> hasFiles,
                new SegmentServer(new NodeSegments(clock, Runnable::run), _ -> Optional.empty()));
        CompletableFuture<String> remembered = new CompletableFuture<>();
        service.introduce(
                JoinRequest.newBuilder()
                        .setHello(identity("a").helloTo("c"))
                        .setGroup("us/0")
                        .setReplica("replica-of-a")
                        .setToRemember(true)
                        .setVersion(version)
                        .build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(JoinResponse answer) {
                        remembered.complete(answer.getReplica());
                    }

                    @Override
                    public void onError(Throwable failed) {
                        remembered.complete(
                                Status.fromThrowable(failed).getCode().name());
                    }

                    @Override
                    public void onCompleted() {}
                });
        return remembered.getNow("no answer");
    }

    private static PeerIdentity identity(String node) {
        return PeerIdentity.starting("shop", node, 0, PeerSecret.NONE, new NodeFeatureLevels(1, 1));
    }
}
