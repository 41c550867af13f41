// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.application;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.load.ClosedLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A producer and a busy worker of BullMQ. An operation is a job: one script adds it, and another completes the worker's
 * last job and takes the next.
 */
final class BullJobs implements ClosedLoop.Operations {
    /** The end of a reply with a job: its id and two delays. */
    private static final String NO_DELAYS = "\r\n:0\r\n:0\r\n";

    private static final String PREFIX = "bull:mail:";

    private final byte[] add;
    private final byte[] take;
    private final String[] complete;
    // The positions of the job's id and key in the command that completes it.
    private final int idAt;
    private final int keyAt;
    private boolean hasJob;

    private BullJobs(List<String[]> commands) {
        add = ReplyCounter.encode(commands.get(0));
        take = ReplyCounter.encode(commands.get(1));
        complete = commands.get(2).clone();
        idAt = 3 + Integer.parseInt(complete[2]);
        keyAt = List.of(complete).indexOf(PREFIX + complete[idAt]);
    }

    static Supplier<ClosedLoop.Operations> prepare(RespClient client, Target target) throws IOException {
        List<String[]> commands = new ArrayList<>();
        for (List<String> eval : Recording.of("bullmq", target)) {
            String[] command = eval.toArray(String[]::new);
            command[0] = "evalsha";
            command[1] = client.call("SCRIPT", "LOAD", eval.get(1)).orElseThrow();
            commands.add(command);
        }
        if (commands.size() != 3) {
            throw new IOException("BullMQ ran " + commands.size() + " scripts for a job instead of 3");
        }
        return () -> new BullJobs(commands);
    }

    @Override
    public byte[] first() {
        return add;
    }

    @Override
    public byte @Nullable [] after(String reply) throws IOException {
        if (reply.startsWith("$")) {
            return hasJob ? ReplyCounter.encode(complete) : take;
        }
        if (!reply.startsWith("*4\r\n*") || !reply.endsWith(NO_DELAYS)) {
            throw new IOException("the worker got no job: " + reply);
        }
        int end = reply.length() - NO_DELAYS.length();
        complete[idAt] = reply.substring(reply.lastIndexOf('\n', end) + 1, end);
        complete[keyAt] = PREFIX + complete[idAt];
        hasJob = true;
        return null;
    }
}
