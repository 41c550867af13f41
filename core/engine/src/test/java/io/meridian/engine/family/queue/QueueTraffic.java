// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/** Random publishers and a random dispatcher of one database's queue. */
public final class QueueTraffic {
    private final Random random;
    private final List<Claim> claims = new ArrayList<>();
    private long sequence;

    public QueueTraffic(long seed) {
        this.random = new Random(seed);
    }

    /** Sends one operation. Throws CommandException if it fails, which none does on a group that serves the queue. */
    public void step(Function<Args, Reply> group) {
        int kind = random.nextInt(20);
        if (kind == 0) {
            var _ = run(new SigningKeyOperations.InitSigningKeys(new SigningKeys("current", "next")), group);
        } else if (kind < 10) {
            var _ = run(
                    new Publish(Stream.generate(this::publication)
                            .limit(random.nextInt(1, 5))
                            .toList()),
                    group);
        } else {
            List<Attempt> attempts = new ArrayList<>();
            while (!claims.isEmpty() && random.nextInt(10) > 0) {
                attempts.add(attempt(claims.remove(random.nextInt(claims.size()))));
            }
            Sync sync = new Sync(random.nextInt(1, 3), ++sequence, attempts, Optional.empty(), random.nextInt(8), true);
            claims.addAll(run(sync, group).claims());
        }
    }

    private static <R> R run(QueueOperation<R> operation, Function<Args, Reply> group) {
        return QueueCommands.resultOf(operation, group.apply(QueueCommands.lineOf(operation, QueueLimits.INITIAL)));
    }

    private Publication publication() {
        Target target =
                Target.of("https://" + random.nextInt(3) + ".example.com/").withRetries(random.nextInt(2), "");
        MessageSpec spec = MessageSpec.of(target, Bytes.of("x".repeat(random.nextInt(20) == 0 ? 5_000 : 20)));
        spec = switch (random.nextInt(6)) {
            case 0 -> spec.withQueue("q" + random.nextInt(3));
            case 1 -> spec.withFlowControl(Optional.of(new FlowControl("f" + random.nextInt(3), 2, 5, 1_000)));
            case 2 -> spec.withCallbacks(Optional.empty(), Optional.of(new Callback(target, 0)));
            default -> spec;
        };
        return new Publication(
                spec,
                random.nextBoolean() ? 0 : random.nextInt(60_000),
                0,
                Optional.of(new Publication.Deduplication("d" + random.nextInt(20), 5_000))
                        .filter(_ -> random.nextInt(5) == 0));
    }

    private Attempt attempt(Claim claim) {
        boolean isDelivered = random.nextInt(3) > 0;
        return new Attempt(
                claim,
                isDelivered ? Attempt.Outcome.DELIVERED : Attempt.Outcome.RETRYABLE,
                random.nextInt(2_000),
                new DestinationResponse(isDelivered ? 200 : 500, List.of(), Bytes.of("response"), ""));
    }
}
