// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/** String keys whose values begin with the key's number, so that a reader can tell a wrong value from the right one. */
public final class NumberedKeys {
    private static final int KEYS_PER_MSET = 500;
    private static final int MSETS_IN_FLIGHT = 8;
    private static final String DIGITS = "#".repeat(Payloads.DIGITS);
    private static final String KEY = Payloads.PREFIX + DIGITS;

    private final long count;
    private final String value;

    /**
     * @param count the number of keys
     * @param valueBytes at least 12
     */
    public NumberedKeys(long count, int valueBytes) {
        this.count = count;
        this.value = DIGITS + Payloads.value(valueBytes - DIGITS.length());
    }

    /** Encoded text in which each run of {@link #DIGITS} stands for a key's number. */
    private static final class Template {
        private final byte[] bytes;
        private final int[] digitsAt;

        Template(byte[] bytes) {
            this.bytes = bytes;
            this.digitsAt = IntStream.range(1, bytes.length)
                    .filter(i -> bytes[i] == '#' && bytes[i - 1] != '#')
                    .toArray();
        }

        Template(String text) {
            this(ascii(text));
        }

        void put(ByteBuffer out, long number) {
            int start = out.position();
            out.put(bytes);
            for (int at : digitsAt) {
                Payloads.putDigits(out, start + at, number);
            }
        }
    }

    /** One command on random keys. Only one thread at a time may check replies. */
    private record Command(long keys, Template request, Template reply, ByteBuffer expected) implements Exchange {
        Command(long keys, Template request, Template reply) {
            this(keys, request, reply, ByteBuffer.allocate(reply.bytes.length));
        }

        @Override
        public int requestBytes() {
            return request.bytes.length;
        }

        @Override
        public void putRequest(ByteBuffer out, long random) {
            request.put(out, random % keys);
        }

        @Override
        public boolean isRightReply(ByteBuffer in, int start, int end, long random) {
            reply.put(expected.clear(), random % keys);
            boolean isEqual = end - start == expected.capacity();
            for (int i = 0; isEqual && i < expected.capacity(); i++) {
                isEqual = in.get(start + i) == expected.get(i);
            }
            return isEqual;
        }
    }

    /** GETs of random keys. */
    public Exchange reads() {
        return new Command(count, new Template(ReplyCounter.encode("GET", KEY)), new Template(bulk(value)));
    }

    /** SETs that overwrite random keys with an equal value. */
    public Exchange overwrites() {
        return new Command(count, new Template(ReplyCounter.encode("SET", KEY, value)), new Template("+OK\r\n"));
    }

    /** Writes the keys from the number {@code first} on, with pipelined MSETs. */
    public void write(RespClient client, long first) throws IOException {
        Template pair = new Template(bulk(KEY) + bulk(value));
        // The command's header is shorter than two pairs.
        ByteBuffer command = ByteBuffer.allocate((KEYS_PER_MSET + 2) * pair.bytes.length);
        int inFlight = 0;
        for (long start = first; start < count; start += KEYS_PER_MSET) {
            long end = Math.min(count, start + KEYS_PER_MSET);
            command.clear().put(ascii("*" + (1 + 2 * (end - start)) + "\r\n" + bulk("MSET")));
            for (long number = start; number < end; number++) {
                pair.put(command, number);
            }
            client.send(command.array(), command.position());
            if (++inFlight == MSETS_IN_FLIGHT) {
                client.skip("MSET");
                inFlight--;
            }
        }
        for (; inFlight > 0; inFlight--) {
            client.skip("MSET");
        }
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
