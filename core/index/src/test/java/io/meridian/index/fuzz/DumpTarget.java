// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.testing.differential.Payloads;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Restores a DUMP payload. An input lacks the version and the checksum, which are added, so that it gets past them. */
final class DumpTarget implements Target {
    /** Extreme numbers as RDB lengths, varints, and integers and floats of either byte order. */
    static final List<Bytes> EXTREMES = Stream.of(("00 7f ff 807fffffff 817fffffffffffffff 818000000000000000"
                            + " 81ffffffffffffffff ffffffff07 ffffffffffffffff7f ffffffffffffffffff01 7fffffffffffffff"
                            + " ffffffffffffff7f ffffffffffffffff 000000000000f07f 7fc00000 0000807f")
                    .split(" "))
            .map(hex -> Bytes.of(HexFormat.of().parseHex(hex)))
            .toList();

    private static final Bytes KEY = Bytes.of("k");
    private static final int VERSION = 14;

    /** Every encoding of Redis, and the keys of the other targets. */
    @Override
    public List<byte[]> seeds() {
        List<Bytes> payloads = new ArrayList<>(Payloads.ALL.values());
        for (String name : COMMANDS) {
            RedisCli redis = CommandTarget.givenBy(Corpus.named(name));
            for (Reply key : redis.run("KEYS *").items()) {
                Reply dump = redis.reply(List.of(Bytes.of("DUMP"), ((Reply.Bulk) key).bytes()));
                payloads.add(((Reply.Bulk) dump).bytes());
            }
        }
        return payloads.stream()
                .map(payload -> Payload.open(payload).orElseThrow().toArray())
                .toList();
    }

    @Override
    public @Nullable String run(byte[] input) {
        ByteWriter payload = new ByteWriter(input.length + 10);
        payload.raw(input, 0, input.length);
        Payload.seal(payload, VERSION);
        Oracle oracle = new Oracle(new RedisCli());
        if (oracle.run("RESTORE", KEY, Bytes.of("0"), payload.toBytes()) instanceof Reply.Failure failure) {
            return failure.line();
        }
        oracle.checkState(List.of(KEY));
        return null;
    }
}
