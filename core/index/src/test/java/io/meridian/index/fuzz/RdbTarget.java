// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.RdbImport;
import io.meridian.engine.family.dump.ValueCheck;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.testing.RedisCli;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Imports an RDB file. An input lacks the checksum; the zeros that are added turn the check off. */
final class RdbTarget implements Target {
    /** So small that the values of short inputs are split into parts. */
    private static final int COMMAND_BYTES_MAX = 400;

    private static final long VALUE_BYTES_MAX = 4 << 20;

    @Override
    public List<byte[]> seeds() {
        return new DumpTarget().seeds().stream().map(RdbTarget::fileOf).toList();
    }

    private static byte[] fileOf(byte[] value) {
        ByteWriter out = new ByteWriter(value.length + 64);
        RdbWriter rdb = new RdbWriter(out);
        Bytes head = RdbFile.head(14);
        out.raw(head.array(), head.offset(), head.length());
        out.u8(RdbFile.AUX);
        rdb.string(Bytes.of("repl-stream-db"));
        rdb.string(Bytes.of("0"));
        out.u8(RdbFile.SELECT);
        rdb.number(0);
        out.u8(RdbFile.EXPIRE_MILLIS);
        out.i64(Long.reverseBytes(2 * RedisCli.START_MILLIS));
        out.u8(value[0]);
        rdb.string(Bytes.of("k"));
        out.raw(value, 1, value.length - 1);
        out.u8(RdbFile.EOF);
        return out.toArray();
    }

    @Override
    public @Nullable String run(byte[] input) {
        Oracle oracle = new Oracle(new RedisCli());
        RdbImport.Receiver receiver = new RdbImport.Receiver() {
            @Override
            public void line(int number, List<Bytes> args) {
                var _ = oracle.run(args);
            }

            @Override
            public void skipped(long number, Bytes key, String reason) {}
        };
        try {
            var _ = new RdbImport(
                            new ByteArrayInputStream(Arrays.copyOf(input, input.length + Long.BYTES)),
                            COMMAND_BYTES_MAX,
                            new ValueCheck(FeatureLevels.KNOWN.highest(), VALUE_BYTES_MAX),
                            receiver)
                    .read();
        } catch (CorruptBytesException | IOException refused) {
            return refused.toString();
        }
        oracle.checkState(List.of());
        return null;
    }
}
