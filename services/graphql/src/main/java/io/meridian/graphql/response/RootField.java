// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.response;

import io.meridian.graphql.document.Selection;
import io.meridian.graphql.schema.OutputType;
import java.util.List;

/** One member of a response's {@code data}. */
public sealed interface RootField {
    String key();

    /** The reply of a command. */
    record Replied(String key, OutputType type, List<Selection> selected) implements RootField {}

    /** A value that needs no command, already encoded: that of {@code __typename} or of introspection. */
    record Known(String key, String json) implements RootField {}
}
