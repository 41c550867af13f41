// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import io.meridian.graphql.schema.InputType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated query, mutation or subscription.
 *
 * @param name empty if it has none
 */
public record Operation(
        String name,
        Kind kind,
        boolean isTransaction,
        boolean isBase64,
        List<Variable> variables,
        List<Selection> selections) {
    public enum Kind {
        QUERY,
        MUTATION,
        SUBSCRIPTION;

        public String typeName() {
            return switch (this) {
                case QUERY -> "Query";
                case MUTATION -> "Mutation";
                case SUBSCRIPTION -> "Subscription";
            };
        }
    }

    /** A variable's definition. No argument takes nested lists, or lists with null. */
    public record Variable(
            String name,
            InputType type,
            boolean isList,
            boolean isRequired,
            @Nullable Expression defaultValue) {}
}
