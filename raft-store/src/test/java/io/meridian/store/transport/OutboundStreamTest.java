// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.meridian.proto.RaftMessageKind;
import io.meridian.proto.Welcome;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.wire.TransportCounters;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutboundStreamTest {
    private final List<String> events = new ArrayList<>();

    /**
     * If another thread is still opening the stream, JRaft would otherwise wait an hour for an InstallSnapshot reply.
     */
    @Test
    void aCallBeforeTheStreamIsOpenFailsImmediately() {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", 1).usePlaintext().build();
        OutboundStream stream = new OutboundStream(
                channel,
                new OutboundStream.Listener() {
                    @Override
                    public void welcomed(OutboundStream welcomed, Welcome welcome) {
                        events.add("welcomed");
                    }

                    @Override
                    public void ended(OutboundStream ended, Status reason) {
                        events.add("ended");
                    }
                },
                TransportOptions.defaults(),
                new TransportCounters(),
                Runnable::run,
                1,
                NodeClock.ofSystem());

        assertThatThrownBy(() -> stream.call(
                        RaftMessageKind.RAFT_MESSAGE_UNSPECIFIED,
                        InstallSnapshotRequest.getDefaultInstance(),
                        (_, _) -> events.add("answered"),
                        3_600_000))
                .isInstanceOf(RemotingException.class);

        stream.end(Status.CANCELLED);
        assertThat(events).containsExactly("ended");
    }
}
