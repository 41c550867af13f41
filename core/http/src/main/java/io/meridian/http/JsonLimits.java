// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;

/**
 * The limits of a parser for JSON that clients send. Beyond one, it throws a {@code StreamConstraintsException}.
 *
 * @param tokensMax needed if the parser builds a tree: a token of two bytes becomes a node of up to a hundred, so the
 *     size of the body does not bound the memory
 */
public record JsonLimits(int depthMax, int stringCharsMax, int nameCharsMax, int numberCharsMax, long tokensMax) {
    /** For strings or tokens that only the size of the body limits. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** Jackson's default. */
    public static final int NAME_CHARS_DEFAULT = 50_000;

    /** Jackson's default. */
    public static final int NUMBER_CHARS_DEFAULT = 1_000;

    /** Starts a factory with these limits. It keeps no table of field names, which all tenants would share. */
    public JsonFactoryBuilder factory() {
        return new JsonFactoryBuilder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(depthMax)
                        .maxStringLength(stringCharsMax)
                        .maxNameLength(nameCharsMax)
                        .maxNumberLength(numberCharsMax)
                        // Without a limit, Jackson does not count the tokens.
                        .maxTokenCount(tokensMax == UNLIMITED ? -1 : tokensMax)
                        .build())
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES);
    }
}
