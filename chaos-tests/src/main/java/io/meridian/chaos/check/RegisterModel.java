// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A string register with set, get and compare-and-set. */
public final class RegisterModel implements Model<Result> {

    @Override
    public String name() {
        return "register";
    }

    @Override
    public Result initial() {
        return Result.NIL;
    }

    @Override
    public Optional<Result> step(Result state, Operation operation) {
        return switch (operation.call()) {
            case Call.Set set -> Optional.of(new Result.Text(set.value()));
            case Call.Get _ ->
                operation.isUnknown() || operation.result().equals(state) ? Optional.of(state) : Optional.empty();
            case Call.CompareAndSet cas -> compareAndSet(state, cas, operation);
            case Call.SetWithTtl _, Call.Increment _, Call.Append _, Call.ReadList _, Call.Recipe _ ->
                throw new IllegalArgumentException("not a register operation: " + operation.describe());
        };
    }

    private static Optional<Result> compareAndSet(Result state, Call.CompareAndSet cas, Operation operation) {
        boolean matches = state.equals(new Result.Text(cas.expected()));
        boolean legal = operation.isUnknown() || operation.result().equals(new Result.Count(matches ? 1 : 0));
        if (!legal) {
            return Optional.empty();
        }
        return Optional.of(matches ? new Result.Text(cas.value()) : state);
    }

    /**
     * Drops unknown writes whose value nobody read or expected, since they can always be ordered last.
     *
     * <p>They are kept if a compare-and-set found another value, which such a write could explain.
     */
    @Override
    public List<Operation> relevant(List<Operation> operations) {
        Set<Result> seen = new HashSet<>();
        for (Operation operation : operations) {
            if (operation.call() instanceof Call.CompareAndSet cas) {
                if (operation.result().equals(new Result.Count(0))) {
                    return operations;
                }
                seen.add(new Result.Text(cas.expected()));
            } else if (operation.isOk() && operation.isRead()) {
                seen.add(operation.result());
            }
        }
        return operations.stream()
                .filter(operation -> !(operation.isUnknown()
                        && operation.call() instanceof Call.Set set
                        && !seen.contains(new Result.Text(set.value()))))
                .toList();
    }

    /** Returns each single read and, unless there is a compare-and-set, all writes and reads of each value. */
    @Override
    public List<Set<Operation>> removable(List<Operation> operations) {
        Stream<Set<Operation>> reads =
                operations.stream().filter(Operation::isRead).map(Set::of);
        if (hasCompareAndSet(operations)) {
            return reads.toList();
        }
        Map<Result, Set<Operation>> byValue = new LinkedHashMap<>();
        Map<Result, Boolean> written = new HashMap<>();
        for (Operation operation : operations) {
            boolean isSet = operation.call() instanceof Call.Set;
            Result value = operation.call() instanceof Call.Set set ? new Result.Text(set.value()) : operation.result();
            byValue.computeIfAbsent(value, _ -> new LinkedHashSet<>()).add(operation);
            written.merge(value, isSet, Boolean::logicalOr);
        }
        Stream<Set<Operation>> values = byValue.entrySet().stream()
                .filter(entry -> written.getOrDefault(entry.getKey(), false))
                .map(Map.Entry::getValue);
        return Stream.concat(values, reads).toList();
    }

    @Override
    public String describe(Result state) {
        return state instanceof Result.Text text ? '"' + text.value() + '"' : "nil";
    }

    private static boolean hasCompareAndSet(List<Operation> operations) {
        return operations.stream().anyMatch(operation -> operation.call() instanceof Call.CompareAndSet);
    }
}
