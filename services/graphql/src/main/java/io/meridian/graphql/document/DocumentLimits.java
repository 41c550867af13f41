// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import static io.meridian.graphql.document.InvalidRequestException.tooMany;

import graphql.language.Document;
import graphql.language.Field;
import graphql.language.FragmentDefinition;
import graphql.language.FragmentSpread;
import graphql.language.InlineFragment;
import graphql.language.OperationDefinition;
import graphql.language.SelectionSet;
import io.meridian.graphql.document.InvalidRequestException.Code;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a parsed document's size, with its fragments expanded. It runs before validation, whose cost grows faster than
 * the document, and stops at the first limit, so that its own cost is bounded too.
 */
public final class DocumentLimits {
    /**
     * Limit (graphql): Document | {CHARS_MAX} characters, {TOKENS_MAX} tokens and {OPERATIONS_MAX} operations | 400;
     * nothing runs
     */
    public static final int CHARS_MAX = 1024 * 1024;

    static final int TOKENS_MAX = 20_000;
    /**
     * Limit (graphql): Fields and fragments, counting each use | {SELECTIONS_MAX}, in {DEPTH_MAX} levels | 400; nothing
     * runs
     *
     * <p>Fields and fragments, of all operations together.
     */
    static final int SELECTIONS_MAX = 4_000;
    /** GraphiQL's introspection query has a depth of 15. */
    static final int DEPTH_MAX = 20;

    private static final int FRAGMENT_DEPTH_MAX = 20;
    /** Limit (graphql): Aliases | {ALIASES_MAX}, of up to {ALIAS_CHARS_MAX} characters | 400; nothing runs */
    private static final int ALIASES_MAX = 1_000;

    private static final int ALIAS_CHARS_MAX = 255;
    private static final int OPERATIONS_MAX = 50;

    private final Map<String, FragmentDefinition> fragments;
    private final Set<String> used = new HashSet<>();
    private final Set<String> expanding = new HashSet<>();
    private int selections;
    private int aliases;

    private DocumentLimits(Map<String, FragmentDefinition> fragments) {
        this.fragments = fragments;
    }

    /** Returns the number of selections, or throws if the document exceeds a limit. */
    static int check(Document document, Map<String, FragmentDefinition> fragments) {
        List<OperationDefinition> operations = document.getDefinitionsOfType(OperationDefinition.class);
        if (operations.size() > OPERATIONS_MAX) {
            throw tooMany("operations in the document", OPERATIONS_MAX);
        }
        DocumentLimits limits = new DocumentLimits(fragments);
        operations.forEach(operation -> limits.visit(operation.getSelectionSet(), 1, 0));
        for (String name : fragments.keySet()) {
            // An unused fragment is an error, but validation would expand it first.
            if (!limits.used.contains(name)) {
                limits.expand(name, 1, 0);
            }
        }
        return limits.selections;
    }

    private void visit(@Nullable SelectionSet set, int depth, int fragmentDepth) {
        if (set == null) {
            return;
        }
        if (depth > DEPTH_MAX) {
            throw tooMany("levels of nested fields", DEPTH_MAX);
        }
        if (fragmentDepth > FRAGMENT_DEPTH_MAX) {
            throw tooMany("levels of nested fragments", FRAGMENT_DEPTH_MAX);
        }
        for (Object selection : set.getSelections()) {
            if (++selections > SELECTIONS_MAX) {
                throw tooMany("fields and fragments, counting each use of a fragment", SELECTIONS_MAX);
            }
            switch (selection) {
                case Field field -> {
                    countAlias(field.getAlias());
                    visit(field.getSelectionSet(), depth + 1, fragmentDepth);
                }
                case InlineFragment inline -> visit(inline.getSelectionSet(), depth, fragmentDepth + 1);
                case FragmentSpread spread -> expand(spread.getName(), depth, fragmentDepth);
                default -> throw new IllegalStateException("unknown selection " + selection.getClass());
            }
        }
    }

    private void countAlias(@Nullable String alias) {
        if (alias != null && ++aliases > ALIASES_MAX) {
            throw tooMany("aliases", ALIASES_MAX);
        }
        if (alias != null && alias.length() > ALIAS_CHARS_MAX) {
            throw tooMany("characters in an alias", ALIAS_CHARS_MAX);
        }
    }

    private void expand(String name, int depth, int fragmentDepth) {
        FragmentDefinition fragment = fragments.get(name);
        if (fragment == null) {
            return; // Validation reports it.
        }
        if (!expanding.add(name)) {
            throw new InvalidRequestException(Code.GRAPHQL_VALIDATION_FAILED, "fragment " + name + " spreads itself");
        }
        used.add(name);
        visit(fragment.getSelectionSet(), depth, fragmentDepth + 1);
        expanding.remove(name);
    }
}
