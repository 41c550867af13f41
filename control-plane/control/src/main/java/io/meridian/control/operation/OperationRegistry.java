// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.router.audit.Audit;
import io.meridian.time.NodeClock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The operations that the admin port currently accepts, and the operators who may call them. Thread-safe. */
public final class OperationRegistry {
    private final Operators operators;
    private final OperationAudit audit;
    private final Map<String, Registration> byName = new ConcurrentHashMap<>();
    private volatile Optional<Outcome> fallback = Optional.empty();

    /** An operation with the role that it requires. */
    public record Registration(Operation.Role role, Operation operation) {}

    /** A registry without an audit log. */
    public OperationRegistry(Operators operators, NodeClock clock) {
        this(operators, Audit.NONE, clock);
    }

    public OperationRegistry(Operators operators, Audit audit, NodeClock clock) {
        this.operators = operators;
        this.audit = new OperationAudit(audit, clock::nanos);
    }

    /**
     * Registers an operation.
     *
     * <p>The audit log shows its parameters, with the user info and query string of URLs redacted. A parameter that
     * holds a secret must have "secret", "pass", "token", "key" or "credential" in its name.
     */
    public void add(String name, Operation.Role role, Operation operation) {
        byName.put(name, new Registration(role, operation));
    }

    /**
     * Unregisters all operations while the node is not serving; requests get this outcome until they are added again.
     */
    public void suspend(Outcome answer) {
        fallback = Optional.of(answer);
        byName.clear();
    }

    /** Marks registration as complete: from now on, an unregistered name is an unknown operation. */
    public void complete() {
        fallback = Optional.empty();
    }

    /** Whether operations are accepted without authentication. */
    public boolean isOpen() {
        return operators.isOpen();
    }

    public boolean has(String name) {
        return byName.containsKey(name);
    }

    public Optional<Registration> find(String name) {
        // Read before the map, so that an operation registered concurrently is still found.
        Optional<Outcome> answer = fallback;
        return Optional.ofNullable(byName.get(name))
                .or(() -> answer.map(outcome -> new Registration(Operation.Role.READ, _ -> outcome)));
    }

    public OperationAudit audit() {
        return audit;
    }

    public Operators operators() {
        return operators;
    }
}
