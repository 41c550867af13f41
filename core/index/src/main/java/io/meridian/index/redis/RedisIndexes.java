// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.family.search.Attribute;
import io.meridian.engine.family.search.QueryContext;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.document.VectorField;
import io.meridian.index.redis.aggregate.Cursors;
import io.meridian.index.redis.document.DocumentMapper;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.document.FilteredSource;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.search.IndexModel;
import io.meridian.index.search.Snapshot;
import io.meridian.index.source.DocumentSource;
import io.meridian.index.source.KeySource;
import java.io.IOException;
import java.util.List;

/** The models of a node's {@code FT.*} indexes, which share its cursors. */
public final class RedisIndexes implements IndexModel.Factory {
    private final Cursors cursors = new Cursors();

    @Override
    public IndexModel of(IndexDefinition definition) {
        return new Model(definition, new Fields(definition), cursors);
    }

    @Override
    public void expire(long nowNanos) {
        cursors.expire(nowNanos);
    }

    private record Model(IndexDefinition definition, Fields fields, Cursors cursors) implements IndexModel {
        @Override
        public DocumentSource source(DocumentSource.Context context) {
            return fields.schema().filter().isEmpty()
                    ? new KeySource(definition, new DocumentMapper(fields), context)
                    : new FilteredSource(definition, fields, context);
        }

        @Override
        public List<VectorField> vectorFields() {
            return fields.all().stream()
                    .filter(field -> field.type() == Attribute.Type.VECTOR)
                    .map(IndexField::vectors)
                    .toList();
        }

        @Override
        public Reply answer(IndexRequest request, Snapshot snapshot) throws IOException {
            QueryContext context = (QueryContext) request.context();
            Args line = request.line();
            return switch (context.kind()) {
                case SEARCH -> new Search(fields, line, context, snapshot).reply();
                case AGGREGATE -> new Aggregation(fields, request, cursors).reply(snapshot);
                case HYBRID -> new Hybrid(fields, line, context).reply(snapshot);
                case INFO -> IndexReport.of(definition, fields, snapshot);
                case TAGVALS -> TagValues.of(fields, line.bytesAt(2), snapshot);
                case CURSOR_READ ->
                    Aggregation.read(request, cursors, snapshot.budget().nanos());
                case CURSOR_DEL ->
                    Aggregation.delete(request, cursors, snapshot.budget().nanos());
            };
        }
    }
}
