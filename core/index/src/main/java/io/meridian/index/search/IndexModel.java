// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import io.meridian.engine.Reply;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.document.VectorField;
import io.meridian.index.source.DocumentSource;
import java.io.IOException;
import java.util.List;

/** One index as its API sees it: how documents become fields, and how commands are answered. Thread-safe. */
public interface IndexModel {
    /** Creates the models of one API, or of all. */
    interface Factory {
        IndexModel of(IndexDefinition definition);

        /** Frees what queries have left for their clients, once that is overdue. */
        default void expire(long nowNanos) {}
    }

    DocumentSource source(DocumentSource.Context context);

    List<VectorField> vectorFields();

    /** Runs a request on a thread for long reads. Throws CommandException to refuse it. */
    Reply answer(IndexRequest request, Snapshot snapshot) throws IOException;
}
