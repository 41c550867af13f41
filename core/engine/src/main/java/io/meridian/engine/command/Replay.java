// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * What {@code admin replay-lost} does with a write that a failover has lost (ADR 0072). Every write that is internal or
 * names no key declares it, with {@link Command#onReplay}. Of several commands in one write, the later constant wins.
 */
public enum Replay {
    /** Runs again, on the current data. */
    REPLAYED,
    /** Is dropped without a report: nodes repeat it by themselves, or it means nothing in the surviving history. */
    IGNORED,
    /** Is reported and never run, because it grants a right or would hit something else now. Its client repeats it. */
    MANUAL,
    /**
     * Replaces or removes a database's contents as a whole. It is reported and never run, and the database's other
     * writes wait for the operator's decision.
     */
    BARRIER;

    /** The declaration of an operation of the queue or of topics. Every operation that writes has one. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface As {
        Replay value();
    }

    /** What an operation's class declares. */
    public static Replay of(Class<?> operation) {
        As declared = operation.getAnnotation(As.class);
        return declared == null ? MANUAL : declared.value();
    }
}
