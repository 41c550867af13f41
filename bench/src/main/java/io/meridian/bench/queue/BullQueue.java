// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.system.RedisServer;
import java.io.IOException;
import java.util.List;

/** BullMQ on one Redis, with one worker process. */
record BullQueue(Column column, RedisServer redis, Script worker, Script producer) implements Contender {
    static BullQueue start(Setup setup, Column column, String appendFsync) throws IOException, InterruptedException {
        RedisServer redis = RedisServer.start(setup.redis(), List.of(), appendFsync, setup.folderOf(column));
        Script worker = null;
        try {
            int port = redis.target().port();
            worker = Script.start(setup, "bullmq-worker", port, Load.CONCURRENCY);
            return new BullQueue(column, redis, worker, Script.start(setup, "bullmq-producer", port));
        } catch (IOException e) {
            if (worker != null) {
                worker.close();
            }
            redis.close();
            throw e;
        }
    }

    String versions() throws IOException {
        return worker.call("versions") + " and Redis " + redis.version();
    }

    @Override
    public List<Long> pids() {
        return List.of(redis.pid(), worker.pid());
    }

    @Override
    public long memoryBytes() throws IOException {
        return redis.usedMemory();
    }

    @Override
    public void close() {
        producer.close();
        worker.close();
        redis.close();
    }
}
