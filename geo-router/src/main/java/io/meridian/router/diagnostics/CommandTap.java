// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import com.google.protobuf.ByteString;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.Spec;
import io.meridian.proto.InspectReply;
import io.meridian.proto.ObservedCommand;
import io.meridian.router.common.RedactedArgs;
import io.meridian.router.stats.Tap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Buffers commands until a monitor takes them. While it is full, it only counts them. Safe for any thread. */
final class CommandTap implements Tap {
    /**
     * Limit (diagnostics): Console: a monitor's commands on one node, between two polls {MergedMonitor.POLL_MILLIS}
     * apart | {BUFFER_BYTES_MAX}, about 2,000 short commands | They are counted in {@code dropped}
     */
    static final int BUFFER_BYTES_MAX = 512 << 10;

    private static final int ARG_BYTES_MAX = 512;

    /** The estimated heap overhead of a command, and of each of its arguments. */
    private static final int COMMAND_BYTES = 128;

    private static final int ARG_BYTES = 40;

    private final long opening;
    private final LongSupplier epochMicros;
    // All guarded by the monitor.
    private List<ObservedCommand> buffered = new ArrayList<>();
    private int bufferedBytes;
    private long total;

    /** @param opening distinguishes this tap from an earlier one with the same id */
    CommandTap(long opening, LongSupplier epochMicros) {
        this.opening = opening;
        this.epochMicros = epochMicros;
    }

    @Override
    public synchronized void record(String address, int number, Spec command, Args args) {
        total++;
        if (bufferedBytes >= BUFFER_BYTES_MAX) {
            return;
        }
        ObservedCommand observed = withArgs(RedactedArgs.shortened(command, args, ARG_BYTES_MAX))
                .setEpochMicros(epochMicros.getAsLong())
                .setAddress(address)
                .setNumber(number)
                .build();
        buffered.add(observed);
        bufferedBytes += COMMAND_BYTES + ARG_BYTES * observed.getArgsCount() + observed.getSerializedSize();
    }

    static ObservedCommand.Builder withArgs(List<Bytes> args) {
        ObservedCommand.Builder command = ObservedCommand.newBuilder();
        args.forEach(arg -> command.addArgs(ByteString.copyFrom(arg.array(), arg.offset(), arg.length())));
        return command;
    }

    @Override
    public boolean needsScriptCommands() {
        return true;
    }

    /** Returns the buffered commands, and empties the buffer. */
    synchronized InspectReply take() {
        InspectReply reply = InspectReply.newBuilder()
                .setOpening(opening)
                .setTotal(total)
                .addAllCommands(buffered)
                .build();
        buffered = new ArrayList<>();
        bufferedBytes = 0;
        return reply;
    }
}
