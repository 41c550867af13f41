// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.Reply;
import io.meridian.engine.family.upstashsearch.SearchCommands;
import io.meridian.engine.family.upstashsearch.SearchSchema;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.option.ArgReader;
import io.meridian.index.document.EmbeddingModel;
import io.meridian.index.document.VectorField;
import io.meridian.index.search.IndexModel;
import io.meridian.index.search.Neighbours;
import io.meridian.index.search.Snapshot;
import io.meridian.index.source.DocumentSource;
import io.meridian.index.source.KeySource;
import io.meridian.index.upstash.aggregation.Aggregations;
import io.meridian.index.upstash.field.EmbeddedField;
import io.meridian.index.upstash.field.IndexedFields;
import io.meridian.index.upstash.filter.Retrieval;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.search.TermQuery;

/** An index of {@code SEARCH.*}: its source, and the commands that read it. */
public final class UpstashModel implements IndexModel {
    private final IndexDefinition definition;
    private final IndexedFields fields;
    // Empty if the node has none, or the index needs none.
    private final Optional<EmbeddingModel> model;
    private final List<EmbeddedField> embedded;

    /** The vectors of a query's texts, and those of the documents that lack theirs in the snapshot. */
    private record Meanings(Map<String, float[]> ofTexts, Function<EmbeddedField, Map<Bytes, float[]>> ofDocuments) {}

    public UpstashModel(IndexDefinition definition, Optional<EmbeddingModel> model) {
        this.definition = definition;
        this.fields = new IndexedFields(definition);
        this.embedded = model.map(fields::embeddedBy).orElse(List.of());
        this.model = embedded.isEmpty() ? Optional.empty() : model;
    }

    @Override
    public DocumentSource source(DocumentSource.Context context) {
        DocumentSource documents = definition.source() == IndexDefinition.Source.STREAM
                ? new StreamSource(definition.prefixes().getFirst(), fields::map)
                : new KeySource(definition, fields::map, context);
        return model.isEmpty() ? documents : new EmbeddingSource(documents, fields, model.get(), context);
    }

    @Override
    public List<VectorField> vectorFields() {
        return embedded.stream().map(EmbeddedField::vector).toList();
    }

    @Override
    public Reply answer(IndexRequest request, Snapshot indexed) throws IOException {
        if (!(request.context() instanceof EmbeddingSource.Embedded given)) {
            return answer(request.line(), visible(request.context(), indexed), new Meanings(Map.of(), _ -> Map.of()));
        }
        try (EmbeddedState state = given.state().get()) {
            Snapshot snapshot = visible(given.context(), indexed.of(state.reader()));
            return answer(request.line(), snapshot, new Meanings(given.vectors(), state::missingOf));
        }
    }

    private static Snapshot visible(Object context, Snapshot indexed) throws IOException {
        return context.equals(SearchCommands.Documents.ABSENT) ? indexed.of(new MultiReader()) : indexed;
    }

    private Reply answer(Args line, Snapshot snapshot, Meanings meanings) throws IOException {
        return switch (Casing.upper(line.textAt(0))) {
            case "SEARCH.QUERY" -> query(line, snapshot, meanings);
            case "SEARCH.COUNT" ->
                Reply.Int.of(snapshot.count(retrieval(line, snapshot, meanings).union()));
            case "SEARCH.AGGREGATE" ->
                Aggregations.run(
                        line.bytesAt(3),
                        fields,
                        snapshot,
                        retrieval(line, snapshot, meanings).union());
            case "SEARCH.DESCRIBE" -> describe(snapshot);
            // They only wait until the index is current.
            case "SEARCH.WAITINDEXING", "SEARCH.REINDEX" -> Reply.ONE;
            default -> throw new IllegalArgumentException("not a command for an index: " + line.textAt(0));
        };
    }

    private Retrieval retrieval(Args line, Snapshot snapshot, Meanings meanings) {
        return new Retrieval(line.bytesAt(2), fields, snapshot, (ann, field, text) -> {
            EmbeddedField searched = embedded.stream()
                    .filter(one -> one.text().equals(field))
                    .findFirst()
                    .orElseThrow(
                            () -> ann.refusal(
                                    "HYBRID fields have no embeddings, because the operator has not set 'embeddings.search-model'"));
            float[] vector = meanings.ofTexts.get(text);
            if (vector == null) {
                throw ann.refusal("only SEARCH.QUERY can search by meaning");
            }
            return new Neighbours(snapshot, searched.vector(), vector).including(meanings.ofDocuments.apply(searched));
        });
    }

    private Reply query(Args line, Snapshot snapshot, Meanings meanings) throws IOException {
        QueryOptions options = new QueryOptions(new ArgReader(line, 3), fields);
        Retrieval retrieval = retrieval(line, snapshot, meanings);
        HitReplies replies =
                new HitReplies(fields, options, new Highlighter(options, retrieval, snapshot), snapshot.budget());
        return new Reply.Array(new Ranking(snapshot, options)
                .page(retrieval).stream().map(replies::of).toList());
    }

    private Reply describe(Snapshot snapshot) throws IOException {
        Snapshot.Status status = snapshot.status();
        SearchSchema schema = fields.schema();
        int unembedded = snapshot.count(new TermQuery(EmbeddedDocuments.PENDING));
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("name"),
                new Reply.Bulk(definition.name()),
                Reply.Bulk.of("type"),
                Reply.Bulk.of(definition.source().name()),
                Reply.Bulk.of("prefixes"),
                arrayOf(definition.prefixes()),
                Reply.Bulk.of("language"),
                Reply.Bulk.of(schema.language().name().toLowerCase(Locale.ROOT)),
                Reply.Bulk.of("indexSize"),
                Reply.Int.of(status.bytes().getAsLong()),
                // A scan does not know how many documents it still has to find.
                Reply.Bulk.of("pendingUpdates"),
                Reply.Int.of(unembedded + (status.isCurrent() ? 0L : Math.max(1, status.backlog()))),
                Reply.Bulk.of("skippedDocuments"),
                Reply.Int.of(snapshot.failures()),
                Reply.Bulk.of("schema"),
                new Reply.Array(schema.fields().stream()
                        .map(field -> arrayOf(field.words()))
                        .toList())));
    }

    private static Reply arrayOf(List<Bytes> words) {
        return new Reply.Array(words.stream().<Reply>map(Reply.Bulk::new).toList());
    }
}
