// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.embedding;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.index.document.EmbeddingModel;
import io.meridian.router.embedding.Embeddings;
import io.meridian.server.config.EmbeddingSettings;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Embeds texts on virtual threads, within each database's quota and each model's concurrency. It has no thread and no
 * HTTP client until its first use.
 */
public final class RemoteEmbeddings implements Embeddings, AutoCloseable {
    /**
     * Limit (http): Requests of a database that wait for an embedding model | {WAITING_MAX} per model and node, for
     * {embeddings.timeout} | 429; nothing is written
     */
    static final int WAITING_MAX = 100;

    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final EmbeddingSettings settings;
    private final NodeClock clock;
    // Guarded by the monitor, like everything below.
    private final Map<String, Semaphore> callsOfModels = new HashMap<>();
    private final Map<Account, Share> shares = new HashMap<>();
    private final Map<Integer, Long> bytesToday = new HashMap<>();
    private long today;
    private @Nullable OpenAiClient client;

    private record Account(int database, String model) {}

    /** A database's part of a model's concurrency. It exists while the database has requests. */
    private static final class Share {
        private final Semaphore ownCalls;
        private final Semaphore allCalls;
        private int requests;

        Share(int concurrency, Semaphore allCalls) {
            this.ownCalls = new Semaphore(Math.max(1, concurrency / 2), true);
            this.allCalls = allCalls;
        }
    }

    public RemoteEmbeddings(EmbeddingSettings settings, NodeClock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    @Override
    public int dimensionOf(String model) {
        return modelNamed(model).getValue().dimension();
    }

    /** Upstash's spelling, such as BGE_M3, also finds the model bge-m3. */
    private Map.Entry<String, EmbeddingSettings.Model> modelNamed(String given) {
        String name = Casing.lower(given).replace('_', '-');
        String offered = String.join(", ", settings.models().keySet());
        return settings.models().entrySet().stream()
                .filter(model -> model.getKey().equals(given) || model.getKey().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandException("ERR this node has no such embedding model: "
                        + (offered.isEmpty() ? "the operator has configured none" : "its models are " + offered)));
    }

    @Override
    public CompletableFuture<List<float[]>> embed(int database, String model, List<String> texts) {
        Map.Entry<String, EmbeddingSettings.Model> named = modelNamed(model);
        Account account = new Account(database, named.getKey());
        long deadlineNanos = clock.nanos() + settings.timeout().toNanos();
        Share share = admit(account, named.getValue(), bytesOf(texts));
        CompletableFuture<List<float[]>> result = new CompletableFuture<>();
        Thread worker = Thread.ofVirtual().name("embedding").start(() -> {
            List<float[]> vectors = new ArrayList<>();
            try {
                try {
                    call(named, share, texts, vectors, deadlineNanos);
                } finally {
                    // An abandoned call may still be paid for, so only a failure is refunded.
                    int charged = result.isCancelled() ? texts.size() : vectors.size();
                    leave(account, share, bytesOf(texts.subList(charged, texts.size())));
                }
                result.complete(vectors);
            } catch (InterruptedException _) {
                result.cancel(false);
            } catch (RuntimeException | Error failed) {
                result.completeExceptionally(failed);
            }
        });
        var _ = result.whenComplete((_, _) -> {
            if (result.isCancelled()) {
                worker.interrupt();
            }
        });
        return result;
    }

    private void call(
            Map.Entry<String, EmbeddingSettings.Model> model,
            Share share,
            List<String> texts,
            List<float[]> vectors,
            long deadlineNanos)
            throws InterruptedException {
        while (vectors.size() < texts.size()) {
            int end = Math.min(texts.size(), vectors.size() + model.getValue().batch());
            acquire(share.ownCalls, deadlineNanos);
            try {
                acquire(share.allCalls, deadlineNanos);
                try {
                    List<String> batch = texts.subList(vectors.size(), end);
                    vectors.addAll(
                            client().embed(model.getKey(), model.getValue(), batch, deadlineNanos - clock.nanos()));
                } finally {
                    share.allCalls.release();
                }
            } finally {
                share.ownCalls.release();
            }
        }
    }

    private void acquire(Semaphore calls, long deadlineNanos) throws InterruptedException {
        if (!calls.tryAcquire(deadlineNanos - clock.nanos(), TimeUnit.NANOSECONDS)) {
            throw busy("the embedding model is busy");
        }
    }

    private static long bytesOf(List<String> texts) {
        return texts.stream().mapToLong(text -> Bytes.of(text).length()).sum();
    }

    private synchronized Share admit(Account account, EmbeddingSettings.Model model, long bytes) {
        long day = clock.wallMillis() / DAY_MILLIS;
        if (day > today) {
            today = day;
            bytesToday.clear();
        }
        if (bytesToday.getOrDefault(account.database, 0L) + bytes > settings.bytesPerDay()) {
            throw busy("the database's daily quota for embeddings is used up. Limit: " + settings.bytesPerDay()
                    + " bytes");
        }
        Semaphore allCalls =
                callsOfModels.computeIfAbsent(account.model, _ -> new Semaphore(model.concurrency(), true));
        Share share = shares.computeIfAbsent(account, _ -> new Share(model.concurrency(), allCalls));
        if (share.requests >= WAITING_MAX) {
            throw busy("too many of the database's requests wait for the embedding model");
        }
        share.requests++;
        bytesToday.merge(account.database, bytes, Long::sum);
        return share;
    }

    private synchronized void leave(Account account, Share share, long refundedBytes) {
        bytesToday.computeIfPresent(account.database, (_, used) -> Math.max(0, used - refundedBytes));
        if (--share.requests == 0) {
            shares.remove(account);
        }
    }

    private static CommandException busy(String reason) {
        return new CommandException(FailureKind.BUSY.failure(reason));
    }

    private synchronized OpenAiClient client() {
        if (client == null) {
            client = new OpenAiClient();
        }
        return client;
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
    }

    /** The model for the {@code HYBRID} fields of search indexes, if the operator has chosen one. */
    public Optional<EmbeddingModel> searchModel() {
        return settings.searchModel().map(this::modelNamed).map(named -> new EmbeddingModel() {
            @Override
            public String id() {
                return named.getValue().remoteName() + " " + dimensions();
            }

            @Override
            public int dimensions() {
                return named.getValue().dimension();
            }

            @Override
            public CompletableFuture<List<float[]>> embed(int database, List<String> texts) {
                return RemoteEmbeddings.this.embed(database, named.getKey(), texts);
            }
        });
    }
}
