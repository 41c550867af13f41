// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdSource;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.keyspace.KeysSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts a snapshot that links cold files into one of format 6 that has all values, a block at a time. Damage to the
 * snapshot or to a value is an IOException.
 */
public final class SnapshotExpansion extends InputStream {
    private final InputStream linked;
    private final ColdSource disk;
    private final KeysSnapshot.OtherCopies others;
    private final BlockReader in;
    private final BlockWriter out = new BlockWriter();
    private final ByteWriter converted = new ByteWriter(SnapshotCursor.BLOCK_BYTES_MAX);
    private int position;
    private @Nullable Run run;
    private boolean hasStarted;
    private boolean hasEnded;

    /** The rest of the run that is being copied. */
    private record Run(ByteReader from, ByteWriter to) {}

    public SnapshotExpansion(InputStream linked, ColdSource disk) {
        this(linked, disk, (failure, record) -> {
            if (record.equals(ColdRecord.LOST)) {
                return Optional.empty();
            }
            throw failure;
        });
    }

    /** The same, but asks for other copies of damaged values, and may leave those out. */
    public SnapshotExpansion(InputStream linked, ColdSource disk, KeysSnapshot.OtherCopies others) {
        this.others = others;
        this.linked = linked;
        this.disk = disk;
        this.in = new BlockReader(linked);
        out.into(block -> converted.raw(block.array(), block.offset(), block.length()));
    }

    /** Whether a snapshot links cold files; reads only its first bytes. */
    public static boolean isNeededFor(InputStream snapshot) throws IOException {
        return new BlockReader(snapshot).readVersion(SnapshotCursor.MAGIC) == SnapshotCursor.VERSION_LINKED;
    }

    @Override
    public int read() throws IOException {
        return fill() ? converted.array()[position++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, converted.length() - position);
        System.arraycopy(converted.array(), position, into, offset, count);
        position += count;
        return count;
    }

    private boolean fill() throws IOException {
        try {
            while (position == converted.length() && !hasEnded) {
                converted.clear();
                position = 0;
                step();
            }
        } catch (CorruptBytesException | ColdValueException | UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        return position < converted.length();
    }

    private void step() throws IOException {
        if (!hasStarted) {
            hasStarted = true;
            var _ = in.readVersion(SnapshotCursor.MAGIC);
            out.start(SnapshotCursor.MAGIC, SnapshotCursor.VERSION_WITH_STUBS);
        } else if (run == null) {
            beginRun(in.nextKind());
        } else if (run.from.isAtEnd()) {
            out.endRun();
            run = null;
        } else {
            int length = run.from.remaining();
            int start = run.from.take(length);
            run.to.raw(run.from.array(), start, length);
        }
    }

    private void beginRun(int kind) throws IOException {
        if (kind == SnapshotCursor.END) {
            long keys = in.declaredKeys();
            in.readEnd(keys);
            out.end(keys);
            hasEnded = true;
            return;
        }
        run = new Run(in.content(kind), out.beginRun(kind));
        if (kind == SnapshotCursor.KEYS) {
            KeysSnapshot.expandStubs(run.from, run.to, disk, others);
        }
    }

    @Override
    public void close() throws IOException {
        linked.close();
    }
}
