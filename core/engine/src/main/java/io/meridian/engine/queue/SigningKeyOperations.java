// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.SigningKeys;
import java.util.Optional;

/** The operations on signing keys. New keys come from the caller, because the engine has no secret randomness. */
public final class SigningKeyOperations {
    private SigningKeyOperations() {}

    /** Reads the keys, if the database has any yet. */
    public record ReadSigningKeys() implements QueueOperation.Read<Optional<SigningKeys>> {
        @Override
        public Optional<SigningKeys> run(QueueState queue) {
            return queue.tables().find(QueueTables.SIGNING_KEYS, Key.ROOT);
        }
    }

    /** Stores these keys unless the database has some; returns those that it has now. */
    @Replay.As(Replay.IGNORED)
    public record InitSigningKeys(SigningKeys offered) implements QueueOperation.Write<SigningKeys> {
        @Override
        public SigningKeys run(QueueState queue) {
            return new ReadSigningKeys().run(queue).orElseGet(() -> store(queue, offered));
        }
    }

    /**
     * Makes the next key current.
     *
     * @param retired if it is given, nothing changes unless it is the current key, so that a repetition does no harm
     */
    @Replay.As(Replay.MANUAL)
    public record RotateSigningKeys(String next, Optional<String> retired)
            implements QueueOperation.Revocation<SigningKeys> {
        public RotateSigningKeys(String next) {
            this(next, Optional.empty());
        }

        @Override
        public SigningKeys run(QueueState queue) {
            SigningKeys before = new ReadSigningKeys()
                    .run(queue)
                    .orElseThrow(() -> QueueError.NOTFOUND.because("there are no signing keys yet"));
            boolean isDue = retired.map(before.current()::equals).orElse(true);
            return isDue ? store(queue, new SigningKeys(before.next(), next)) : before;
        }
    }

    private static SigningKeys store(QueueState queue, SigningKeys keys) {
        queue.tables().put(QueueTables.SIGNING_KEYS, Key.ROOT, keys);
        return keys;
    }
}
