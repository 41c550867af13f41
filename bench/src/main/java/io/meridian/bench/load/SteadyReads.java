// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.HdrHistogram.Histogram;

/** A light {@link OpenLoop} load: clients that each read one small key at a fixed rate, and accept any value. */
public final class SteadyReads {
    /** The number of connections: enough for every event loop of a node to have some. */
    public static final int CLIENTS = 8;

    /** The reads per second on each connection. */
    public static final int RATE = 50;

    private final OpenLoop loop;

    private SteadyReads(OpenLoop loop) {
        this.loop = loop;
    }

    private static final class Get implements Exchange {
        private final byte[] request;

        Get(String key) {
            this.request = ReplyCounter.encode("GET", key);
        }

        @Override
        public int requestBytes() {
            return request.length;
        }

        @Override
        public void putRequest(ByteBuffer out, long random) {
            out.put(request);
        }

        @Override
        public boolean isRightReply(ByteBuffer in, int start, int end, long random) {
            return in.get(start) == '$';
        }
    }

    /** The reads of a key at the target's consistency level, for a loop with several flows. */
    public static OpenLoop.Flow flow(Target target, String key) {
        return new OpenLoop.Flow(target, new Get(key), CLIENTS, CLIENTS * RATE, 1);
    }

    /** Starts reading a key at the target's consistency level. */
    public static SteadyReads start(Target target, String key) throws IOException {
        return new SteadyReads(OpenLoop.start(List.of(flow(target, key))));
    }

    /** Starts recording, for reads that are due from now on. */
    public void startRecording() {
        loop.startRecording();
    }

    /** Stops once all reads already due are answered, and returns their latencies in nanoseconds. */
    public Histogram stop() throws IOException, InterruptedException {
        return loop.stop().flows().getFirst();
    }
}
