// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** The parts of a large file in a backup target as one stream. Each is fetched once the previous one has been read. */
public final class PartsStream extends InputStream {
    private final int count;
    private final Parts parts;
    private InputStream part = InputStream.nullInputStream();
    private int next;

    /** Fetches the parts, which are numbered from 0. */
    @FunctionalInterface
    public interface Parts {
        Bytes get(int number) throws IOException;
    }

    public PartsStream(int count, Parts parts) {
        this.count = count;
        this.parts = parts;
    }

    private InputStream part() throws IOException {
        while (part.available() == 0 && next < count) {
            Bytes bytes = parts.get(next++);
            part = new ByteArrayInputStream(bytes.array(), bytes.offset(), bytes.length());
        }
        return part;
    }

    @Override
    public int read() throws IOException {
        return part().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        return part().read(into, offset, length);
    }
}
