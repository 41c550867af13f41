// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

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
    public record InitSigningKeys(SigningKeys offered) implements QueueOperation.Write<SigningKeys> {
        @Override
        public SigningKeys run(QueueState queue) {
            return new ReadSigningKeys().run(queue).orElseGet(() -> store(queue, offered));
        }
    }

    /** Makes the next key current. */
    public record RotateSigningKeys(String next) implements QueueOperation.Write<SigningKeys> {
        @Override
        public SigningKeys run(QueueState queue) {
            SigningKeys before = new ReadSigningKeys()
                    .run(queue)
                    .orElseThrow(() -> QueueError.NOTFOUND.because("there are no signing keys yet"));
            return store(queue, new SigningKeys(before.next(), next));
        }
    }

    private static SigningKeys store(QueueState queue, SigningKeys keys) {
        queue.tables().put(QueueTables.SIGNING_KEYS, Key.ROOT, keys);
        return keys;
    }
}
