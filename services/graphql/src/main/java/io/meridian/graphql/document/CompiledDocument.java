// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import io.meridian.graphql.document.InvalidRequestException.Code;
import java.util.List;

/**
 * A valid document. It is immutable, and serves requests with any variables.
 *
 * @param selections the number of its fields and fragments, after expansion
 */
public record CompiledDocument(List<Operation> operations, int selections) {
    /** The operation that a request names; an empty name selects the only one. */
    public Operation operation(String name) {
        if (name.isEmpty() && operations.size() == 1) {
            return operations.getFirst();
        }
        for (Operation operation : operations) {
            if (operation.name().equals(name)) {
                return operation;
            }
        }
        throw new InvalidRequestException(
                Code.BAD_REQUEST,
                name.isEmpty()
                        ? "the document has several operations: choose one with operationName"
                        : "the document has no operation named " + name);
    }

    public boolean hasIntrospection() {
        return operations.stream()
                .flatMap(operation -> operation.selections().stream())
                .anyMatch(Selection::isIntrospection);
    }
}
