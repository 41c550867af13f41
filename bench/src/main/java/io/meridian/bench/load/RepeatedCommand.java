// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.ReplyCounter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A client that sends one command with random keys, as redis-benchmark does. An operation is a whole pipeline. */
public final class RepeatedCommand implements ClosedLoop.Operations {
    /** The placeholder for twelve random digits. */
    public static final String ANY = "__rand_int__";

    private final SplittableRandom random = new SplittableRandom();
    private final ByteBuffer request;
    private final int[] digitsAt;
    private final int pipeline;
    private final long keys;

    /** @param keys the bound of the numbers that replace {@link #ANY} */
    public RepeatedCommand(List<String> args, int pipeline, long keys) {
        String text = new String(ReplyCounter.encode(args.toArray(String[]::new)), StandardCharsets.ISO_8859_1)
                .repeat(pipeline);
        this.request = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
        this.digitsAt = IntStream.range(0, text.length())
                .filter(at -> text.startsWith(ANY, at))
                .toArray();
        this.pipeline = pipeline;
        this.keys = keys;
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // the buffer wraps a whole array
    public byte[] first() {
        for (int at : digitsAt) {
            Payloads.putDigits(request, at, random.nextLong(keys));
        }
        return request.array();
    }

    @Override
    public int commands() {
        return pipeline;
    }

    @Override
    public byte @Nullable [] after(String reply) throws IOException {
        if (reply.contains("$-1\r")) {
            throw new IOException("a key that was written is missing");
        }
        return null;
    }
}
