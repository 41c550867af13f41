// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XAutoClaimParams;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntry;

/** A job queue on a stream with a consumer group. Records how often each job was processed and acknowledged. */
final class Jobs {
    static final String STREAM = "jobs";
    static final String GROUP = "consumers";

    private static final String NUMBER = "number";
    private static final int BATCH_SIZE = 50;
    /** A consumer that holds a job for longer is presumed dead. A live one may then lose jobs, which is harmless. */
    private static final long TIMEOUT_MILLIS = 100;

    private final AtomicIntegerArray done;
    private final AtomicIntegerArray acknowledged;
    private final AtomicInteger totalAcknowledged = new AtomicInteger();

    Jobs(int count) {
        done = new AtomicIntegerArray(count);
        acknowledged = new AtomicIntegerArray(count);
    }

    record Job(StreamEntryID id, int number) {
        Job(StreamEntry entry) {
            this(entry.getID(), Integer.parseInt(entry.getFields().get(NUMBER)));
        }
    }

    int count() {
        return done.length();
    }

    int timesDone(int job) {
        return done.get(job);
    }

    /** Returns how many XACK calls removed the job from the pending entries list. */
    int timesAcknowledged(int job) {
        return acknowledged.get(job);
    }

    /** Enqueues the jobs numbered {@code from} (inclusive) to {@code to} (exclusive). */
    void send(Jedis jedis, int from, int to) {
        Pipeline pipeline = jedis.pipelined();
        for (int number = from; number < to; number++) {
            var _ = pipeline.xadd(STREAM, StreamEntryID.NEW_ENTRY, Map.of(NUMBER, Integer.toString(number)));
        }
        pipeline.sync();
    }

    /** @param claimsWhileReading whether to claim jobs with XREADGROUP CLAIM rather than XAUTOCLAIM */
    Consumer consumer(String name, boolean claimsWhileReading) {
        return new Consumer(name, claimsWhileReading);
    }

    /** A member of the consumer group. Not thread-safe. */
    final class Consumer {
        private final String name;
        private final boolean claimsWhileReading;
        private StreamEntryID claimFrom = new StreamEntryID(0, 0);

        private Consumer(String name, boolean claimsWhileReading) {
            this.name = name;
            this.claimsWhileReading = claimsWhileReading;
        }

        List<Job> takeNew(Jedis jedis) {
            return read(jedis, new XReadGroupParams().count(BATCH_SIZE));
        }

        private List<Job> read(Jedis jedis, XReadGroupParams how) {
            var streams =
                    jedis.xreadGroup(GROUP, name, how, Map.of(STREAM, StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
            return streams == null ? List.of() : jobs(streams.getFirst().getValue());
        }

        private List<Job> takeNewOrAbandoned(Jedis jedis) {
            if (claimsWhileReading) {
                return read(jedis, new XReadGroupParams().count(BATCH_SIZE).claim(TIMEOUT_MILLIS));
            }
            List<Job> jobs = new ArrayList<>(takeNew(jedis));
            var claimed = jedis.xautoclaim(
                    STREAM, GROUP, name, TIMEOUT_MILLIS, claimFrom, new XAutoClaimParams().count(BATCH_SIZE));
            claimFrom = claimed.getKey();
            jobs.addAll(jobs(claimed.getValue()));
            return jobs;
        }

        private static List<Job> jobs(List<StreamEntry> entries) {
            return entries.stream().map(Job::new).toList();
        }

        /** Processes jobs until none is available, and returns whether every job has been acknowledged. */
        boolean drain(Jedis jedis) {
            for (List<Job> jobs = takeNewOrAbandoned(jedis); !jobs.isEmpty(); jobs = takeNewOrAbandoned(jedis)) {
                finish(jedis, jobs);
            }
            return totalAcknowledged.get() == count();
        }

        void finish(Jedis jedis, List<Job> jobs) {
            Pipeline pipeline = jedis.pipelined();
            List<Response<Long>> replies = new ArrayList<>();
            for (Job job : jobs) {
                done.incrementAndGet(job.number());
                replies.add(pipeline.xack(STREAM, GROUP, job.id()));
            }
            pipeline.sync();
            for (int i = 0; i < jobs.size(); i++) {
                int taken = replies.get(i).get().intValue();
                acknowledged.addAndGet(jobs.get(i).number(), taken);
                totalAcknowledged.addAndGet(taken);
            }
        }
    }
}
