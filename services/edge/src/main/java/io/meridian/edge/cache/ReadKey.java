// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import io.meridian.router.edge.protocol.EdgeRequests;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What makes two reads equal: the credential, the numbered database, the command and its arguments. Immutable. */
final class ReadKey {
    /**
     * Limit (edge-cache): Cached command line | {LINE_BYTES_MAX}, counting {Args.ARG_BYTES} per argument | It passes
     * through
     */
    private static final long LINE_BYTES_MAX = 64 << 10;

    private static final SipHash HASH = SipHash.seeded(new SecureRandom().nextLong());

    // Compared by identity, so that nothing but the credential's own link can have filled an equal key.
    private final Object owner;
    private final byte[] read;
    private final long hash;

    private ReadKey(Object owner, byte[] read, long hash) {
        this.owner = owner;
        this.read = read;
        this.hash = hash;
    }

    /** The command of a line that may be cached; null for any other line. */
    static @Nullable Command cacheableCommand(Args line) {
        Command command =
                line.count() == 0 ? null : AllCommands.TABLE.find(line).orElse(null);
        return command != null
                        && command.spec().accepts(line.count())
                        && EdgeRequests.isCacheable(command, line)
                        && line.heapBytes() <= LINE_BYTES_MAX
                ? command
                : null;
    }

    /** @param owner the object that caches the reads of the request's credential */
    static ReadKey of(Object owner, ReadRequest request, Command command) {
        Args line = request.line();
        ByteWriter out = new ByteWriter(line.byteCount() + 3 * line.count() + 8);
        out.varint(request.database());
        out.varint(command.spec().id());
        for (int i = 1; i < line.count(); i++) {
            out.bytes(line.array(), line.startAt(i), line.lengthAt(i));
        }
        byte[] read = out.toArray();
        return new ReadKey(
                owner,
                read,
                HASH.hash(read, 0, read.length) ^ request.credential().fingerprint());
    }

    /** Copies the keys that a cacheable line reads. */
    static List<Bytes> keysOf(Args line) {
        List<Bytes> keys = new ArrayList<>();
        AllCommands.TABLE
                .find(line)
                .orElseThrow()
                .spec()
                .forEachKey(line, at -> keys.add(line.bytesAt(at).copy()));
        return List.copyOf(keys);
    }

    int byteCount() {
        return read.length;
    }

    long fingerprint() {
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReadKey that && owner.equals(that.owner) && Arrays.equals(read, that.read);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }
}
