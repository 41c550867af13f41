// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.vector;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.rest.dialect.ReplyEncoder;
import io.meridian.rest.dialect.Translation;
import io.meridian.rest.message.RestResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The body {@code {"result":…}}. The request fails with the first error among its replies.
 *
 * @param writer writes the result for the replies
 * @param ifNoIndex the result if the index does not exist; empty if that is an error
 */
record Result(long fixedBytes, BiConsumer<ResultWriter, List<Reply>> writer, String ifNoIndex, Optional<Args> undo)
        implements ReplyEncoder {
    /** The 4 bytes of a float grow by up to 12 as text. */
    private static final int GROWTH = 3;

    Result(BiConsumer<ResultWriter, List<Reply>> writer, String ifNoIndex) {
        this(0, writer, ifNoIndex, Optional.empty());
    }

    /** For a reply that an earlier step has received. */
    static Translation of(Reply earlier, Consumer<ResultWriter> writer) {
        return of(earlier, writer, Optional.empty());
    }

    /** The same, with the command for {@link #undo}. */
    static Translation of(Reply earlier, Consumer<ResultWriter> writer, Optional<Args> undo) {
        long bytes = ReplySize.onWire(earlier, Long.MAX_VALUE) + GROWTH * vectorBytes(earlier);
        return new Translation.Commands(List.of(), false, new Result(bytes, (out, _) -> writer.accept(out), "", undo));
    }

    @Override
    public String contentType() {
        return RestResponse.JSON;
    }

    @Override
    public long addedBytes(int index, Reply reply) {
        return GROWTH * vectorBytes(reply);
    }

    private static long vectorBytes(Reply reply) {
        return switch (reply) {
            case Reply.Array array ->
                array.items().stream().mapToLong(Result::vectorBytes).sum();
            case Reply.Pairs record ->
                new ReplyMap(record).bytes("vector").length()
                        + (long) new ReplyMap(record).bytes("sparse").length();
            default -> 0;
        };
    }

    @Override
    public Optional<Reply.Failure> failureIn(List<Reply> replies) {
        return firstFailure(replies).filter(failure -> ifNoIndex.isEmpty() || !ApiErrors.isNoIndex(failure.line()));
    }

    private static Optional<Reply.Failure> firstFailure(List<Reply> replies) {
        return replies.stream()
                .filter(Reply.Failure.class::isInstance)
                .map(Reply.Failure.class::cast)
                .findFirst();
    }

    @Override
    public byte[] encode(List<Reply> replies) {
        ResultWriter out = new ResultWriter().raw("{\"result\":");
        if (firstFailure(replies).isPresent()) {
            out.raw(ifNoIndex);
        } else {
            writer.accept(out, replies);
        }
        return out.raw("}").toArray();
    }
}
