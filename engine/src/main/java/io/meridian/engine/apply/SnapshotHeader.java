// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.command.CommandTable;
import java.io.IOException;
import java.io.InputStream;

/** Reads the start of a snapshot, which has everything but the keys. */
public final class SnapshotHeader {
    private SnapshotHeader() {}

    /** Returns a state without keys; throws CorruptBytesException for any corruption. */
    public static GroupState read(InputStream in, CommandTable commands) throws IOException {
        return SnapshotReader.header(in, commands);
    }
}
