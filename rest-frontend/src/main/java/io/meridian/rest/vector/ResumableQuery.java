// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.vector;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.vector.QueryCursors;
import io.meridian.engine.family.vector.VectorIndexCommands;
import io.meridian.rest.dialect.Translation;
import io.meridian.rest.dialect.Translation.Step.Mode;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A query that returns its hits in pages. Each page continues after the last hit of the previous one.
 *
 * <p>The handle that Upstash calls {@code uuid} holds the query. Clients send the same handle for every page, so the
 * position cannot be in it, and is in {@link QueryCursors}. A client that alters a handle gains nothing: the query runs
 * with its own rights, on the key in the path.
 *
 * @param id a secret, which names the position
 * @param options those of {@code VECTOR.SEARCH}
 */
record ResumableQuery(Bytes id, long idleMillis, Bytes namespace, List<Bytes> options) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_BYTES = 16;
    private static final int OPTIONS_MAX = 32;
    private static final long IDLE_SECONDS_DEFAULT = 3_600;

    static Translation start(ApiCall call) {
        Fields given = call.fields();
        long count = QueryRoutes.countOf(given);
        long idleMillis =
                1_000 * given.integer("maxIdle", 1, QueryCursors.IDLE_MILLIS_MAX / 1_000, IDLE_SECONDS_DEFAULT);
        byte[] id = new byte[ID_BYTES];
        RANDOM.nextBytes(id);
        return QueryRoutes.withOptions(call, List.of(given), options -> {
            ResumableQuery query = new ResumableQuery(
                    Bytes.of(id),
                    idleMillis,
                    call.namespace(),
                    options.getFirst().words());
            return query.page(
                    call,
                    count,
                    Bytes.EMPTY,
                    QueryCursors.Step.OPEN,
                    (out, hits) -> out.raw("{\"uuid\":\"" + query.handle() + "\",\"scores\":")
                            .records(hits)
                            .raw("}"));
        });
    }

    static Translation next(ApiCall call) {
        ResumableQuery query = ofHandle(call.fields().requiredText("uuid"));
        long count = call.fields().integer("additionalK", 1, VectorIndexCommands.TOP_MAX, 0);
        if (count == 0) {
            throw Fields.invalid("additionalK", "given");
        }
        return query.cursor(
                call,
                QueryCursors.Step.READ,
                Bytes.EMPTY,
                position -> query.page(
                        call, count, ReplyMap.bytesOf(position), QueryCursors.Step.ADVANCE, ResultWriter::records));
    }

    static Translation end(ApiCall call) {
        return ofHandle(call.fields().requiredText("uuid"))
                .cursor(
                        call,
                        QueryCursors.Step.CLOSE,
                        Bytes.EMPTY,
                        _ -> Result.of(Reply.NIL, out -> out.raw(VectorApi.SUCCESS)));
    }

    /**
     * Finds a page, stores the position after it, and answers.
     *
     * @param position the bits of the last hit's score, and its id; empty before the first hit
     */
    private Translation page(
            ApiCall call, long count, Bytes position, QueryCursors.Step step, BiConsumer<ResultWriter, Reply> writer) {
        CommandWords line =
                call.onIndex("VECTOR.SEARCH").add(namespace).add(options).add("PAGED", "TOPK");
        line.add(count);
        if (position.length() >= Long.BYTES) {
            double score = Double.longBitsToDouble(new ByteReader(position).i64());
            line.add("AFTER", Double.toString(score)).add(position.slice(Long.BYTES, position.length()));
        }
        return call.step(line.args(), Mode.ORDINARY, hits -> {
            List<Reply> page = ReplyMap.itemsOf(hits);
            Bytes next = page.isEmpty() ? position : positionOf(ReplyMap.of(page.getLast()));
            QueryCursors.Step back = step == QueryCursors.Step.OPEN ? QueryCursors.Step.CLOSE : step;
            Optional<Args> undo = Optional.of(QueryCursors.line(back, call.key(), id, idleMillis, position));
            return cursor(call, step, next, _ -> Result.of(hits, out -> writer.accept(out, hits), undo));
        });
    }

    private static Bytes positionOf(ReplyMap hit) {
        Bytes id = hit.bytes("id");
        ByteWriter out = new ByteWriter(Long.BYTES + id.length());
        out.i64(Double.doubleToLongBits(hit.score().orElseThrow()));
        out.raw(id.array(), id.offset(), id.length());
        return out.toBytes();
    }

    private Translation cursor(
            ApiCall call, QueryCursors.Step step, Bytes position, Function<Reply, Translation> next) {
        return call.step(QueryCursors.line(step, call.key(), id, idleMillis, position), Mode.INTERNAL, earlier -> {
            if (step != QueryCursors.Step.OPEN && !(earlier instanceof Reply.Bulk)) {
                throw new CommandException(ApiErrors.NO_QUERY);
            }
            return next.apply(earlier);
        });
    }

    private String handle() {
        ByteWriter out = new ByteWriter(256);
        out.bytes(id);
        out.varint(idleMillis);
        out.bytes(namespace);
        options.forEach(out::bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toArray());
    }

    private static ResumableQuery ofHandle(Bytes handle) {
        try {
            ByteReader in = new ByteReader(Bytes.of(Base64.getUrlDecoder().decode(handle.toArray())));
            List<Bytes> options = new ArrayList<>();
            ResumableQuery query = new ResumableQuery(in.bytes(), in.varint(), in.bytes(), options);
            while (!in.isAtEnd() && options.size() < OPTIONS_MAX) {
                options.add(in.bytes());
            }
            if (in.isAtEnd() && query.id.length() == ID_BYTES) {
                return query;
            }
            throw new CommandException(ApiErrors.NO_QUERY);
        } catch (IllegalArgumentException | CorruptBytesException _) {
            throw new CommandException(ApiErrors.NO_QUERY);
        }
    }
}
