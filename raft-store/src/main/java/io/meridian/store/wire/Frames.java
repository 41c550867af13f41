// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.meridian.engine.Threshold;
import io.meridian.proto.RaftFrame;
import io.meridian.proto.RaftPeerGrpc;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Parses frames from gRPC with a single copy out of the network buffers; the frame's chunk aliases that copy. */
public final class Frames {
    /**
     * The largest chunk in a frame. Longer messages are split, so that neither end's network buffers hold much of them.
     */
    public static final Threshold CHUNK_BYTES = new Threshold("frame chunk bytes", 256 * 1024, 1 << 10);

    /** The largest frame: a chunk, plus space for a hello. */
    public static final int FRAME_BYTES_MAX = CHUNK_BYTES.standard() + 64 * 1024;

    /** The service's only method, with this class's marshaller. */
    public static final MethodDescriptor<RaftFrame, RaftFrame> EXCHANGE = RaftPeerGrpc.getExchangeMethod().toBuilder(
                    new FrameMarshaller(), new FrameMarshaller())
            .build();

    private Frames() {}

    private static final class FrameMarshaller implements MethodDescriptor.Marshaller<RaftFrame> {
        private final MethodDescriptor.Marshaller<RaftFrame> writing =
                ProtoUtils.marshaller(RaftFrame.getDefaultInstance());

        @Override
        public InputStream stream(RaftFrame frame) {
            return writing.stream(frame);
        }

        @Override
        public RaftFrame parse(InputStream stream) {
            try {
                // Nothing else references the array, so the frame may alias it.
                CodedInputStream input =
                        UnsafeByteOperations.unsafeWrap(readAll(stream)).newCodedInput();
                input.enableAliasing(true);
                RaftFrame frame = RaftFrame.parseFrom(input);
                input.checkLastTagWas(0);
                return frame;
            } catch (IOException e) {
                throw Status.INTERNAL
                        .withDescription("not a Raft frame")
                        .withCause(e)
                        .asRuntimeException();
            }
        }

        /** Avoids {@code readAllBytes}, which reads into buffers of 16 KiB and then joins them. */
        private static byte[] readAll(InputStream stream) throws IOException {
            if (!(stream instanceof KnownLength)) {
                return stream.readAllBytes();
            }
            byte[] bytes = new byte[stream.available()];
            if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new EOFException("the frame is shorter than its length");
            }
            return bytes;
        }
    }
}
