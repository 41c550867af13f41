// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import com.google.protobuf.ByteString;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.HotKeys.Share;
import io.meridian.engine.command.Spec;
import io.meridian.proto.InspectReply;
import io.meridian.proto.InspectReply.KeyCount;
import io.meridian.router.stats.HeavyHitters;
import io.meridian.router.stats.HotKeyLog;
import io.meridian.router.stats.Monitors;
import io.meridian.router.stats.Tap;
import java.util.List;

/**
 * Counts commands by key. Unlike HOTKEYS it times nothing, so it does not slow down the node's other databases. Safe
 * for any thread.
 */
final class KeyTap implements Tap {
    /**
     * Limit (diagnostics): Console: a hot key sample, per node | {DiagnosticsEndpoints.SECONDS_MAX}; {KEYS_MAX} keys of
     * up to {KEY_BYTES_MAX}; the first {KEYS_PER_COMMAND_MAX} keys of a command | The least used keys are dropped;
     * longer and further ones are ignored
     */
    private static final int KEYS_MAX = 512;

    private static final int KEY_BYTES_MAX = 1_024;

    /** Bounds the time for which one command holds the lock, and with it other event loops. */
    private static final int KEYS_PER_COMMAND_MAX = 256;

    private static final int REPORTED_MAX = 200;

    private final long startNanos;
    // Each entry is the numbered database in one byte, and then the key. Guarded by the monitor.
    private final HeavyHitters counts = new HeavyHitters(KEYS_MAX, 1 + KEY_BYTES_MAX);

    KeyTap(long startNanos) {
        this.startNanos = startNanos;
    }

    @Override
    public void record(String address, int number, Spec command, Args args) {
        // Scripts report their commands only while a monitor runs. Their declared keys count in any case.
        if (!address.equals(Monitors.SCRIPT)) {
            add(HotKeyLog.keysOf(command, args).stream()
                    .limit(KEYS_PER_COMMAND_MAX)
                    .filter(key -> key.length() <= KEY_BYTES_MAX)
                    .map(key -> entryOf(number, key))
                    .distinct()
                    .toList());
        }
    }

    private static Bytes entryOf(int number, Bytes key) {
        byte[] entry = new byte[1 + key.length()];
        entry[0] = (byte) number;
        key.copyTo(entry, 1);
        return Bytes.of(entry);
    }

    private synchronized void add(List<Bytes> entries) {
        counts.add(1);
        entries.forEach(entry -> counts.add(entry, 1));
    }

    @Override
    public boolean needsScriptCommands() {
        return false;
    }

    synchronized InspectReply result(long nowNanos) {
        var usage = counts.usage(REPORTED_MAX);
        InspectReply.Builder reply =
                InspectReply.newBuilder().setTotal(usage.all()).setSampleNanos(nowNanos - startNanos);
        for (Share share : usage.heaviest()) {
            Bytes entry = share.key();
            reply.addKeys(KeyCount.newBuilder()
                    .setNumber(Byte.toUnsignedInt(entry.at(0)))
                    .setKey(ByteString.copyFrom(entry.array(), entry.offset() + 1, entry.length() - 1))
                    .setCommands(share.amount()));
        }
        return reply.build();
    }
}
