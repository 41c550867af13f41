// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import java.util.function.Supplier;

/**
 * Options whose errors Redis reports only after it has looked up the key.
 *
 * <p>They are parsed up front, so that the node that routes or proposes the command knows which feature level they need
 * ({@link Args#requireLevel}), but errors are deferred until the command asks for them. A malformed command can
 * therefore be in the log, so an option that a later version adds must still be rejected at lower feature levels.
 */
@FunctionalInterface
public interface LateOptions<T> {
    /** Returns the options, or throws the deferred error. */
    T checked();

    /** Parses the options now, and defers any error until {@link #checked}. */
    static <T> LateOptions<T> of(Supplier<T> parser) {
        try {
            T options = parser.get();
            return () -> options;
        } catch (CommandException malformed) {
            return () -> {
                throw malformed;
            };
        }
    }
}
