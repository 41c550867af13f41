// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** An admin operation, invoked by {@code POST /<name>?<parameters>} on the admin port. */
@FunctionalInterface
public interface Operation {
    /**
     * Starts the operation unless it has already started, and reports its progress.
     *
     * <p>Runs on a virtual thread and may block for a few seconds. Longer work continues in the background, and the
     * caller polls by repeating the request.
     *
     * @throws IllegalArgumentException for invalid parameters; its message is sent to the caller
     */
    Outcome execute(Request request);

    /** The role that an operation requires; each role includes the ones before it. */
    enum Role {
        /** Read-only operations. */
        READ,
        /** Also routine operations, which can neither lose nor reveal data. */
        OPERATE,
        /** All operations. */
        ADMIN;

        public boolean includes(Role other) {
            return compareTo(other) >= 0;
        }

        /** The name used in the configuration. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The parameters of an operation.
     *
     * @param role the caller's; at least the role that the operation was registered with
     */
    record Request(Map<String, List<String>> parameters, Role role) {
        /**
         * Selects JSON instead of text: an object with {@code state}, {@code message} and, for a table, {@code rows}.
         * Every operation takes it.
         */
        public static final String JSON = "json";

        /** The parameter that numbers the chunks of a long response. The audit log records all chunks as one action. */
        public static final String CHUNK = "piece";

        /** Only shows what would be done, but needs the same role. Every operation that changes something honors it. */
        public static final String DRY_RUN = "dry-run";

        /** A new id for each operation, such as a UUID, by which the cluster recognizes a repeated request. */
        public static final String RUN = "run";

        /** A request from a caller with the admin role. */
        public Request(Map<String, List<String>> parameters) {
            this(parameters, Role.ADMIN);
        }

        /** The value of a parameter that must occur exactly once. */
        public String required(String name) {
            return optional(name)
                    .orElseThrow(() -> new IllegalArgumentException("the parameter '" + name + "' is missing"));
        }

        /** The value of a parameter that may occur at most once. */
        public Optional<String> optional(String name) {
            if (all(name).size() > 1) {
                throw new IllegalArgumentException("the parameter '" + name + "' is given more than once");
            }
            return all(name).stream().findFirst();
        }

        public List<String> all(String name) {
            return parameters.getOrDefault(name, List.of());
        }

        /** Whether a flag parameter is present. */
        public boolean has(String name) {
            return parameters.containsKey(name);
        }

        public boolean isDryRun() {
            return has(DRY_RUN);
        }
    }
}
