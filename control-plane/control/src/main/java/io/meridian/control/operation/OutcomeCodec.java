// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.engine.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Sends an outcome between nodes, as the array {@code state message done total columns rows}. */
final class OutcomeCodec {
    private OutcomeCodec() {}

    static Reply encode(Outcome outcome) {
        return replyOf(List.of(
                outcome.state().name(),
                outcome.message(),
                outcome.done(),
                outcome.total(),
                outcome.table().map(Table::columns).orElse(List.of()),
                outcome.table().map(Table::rows).orElse(List.of())));
    }

    private static Reply replyOf(Object cell) {
        return switch (cell) {
            case Long number -> Reply.Int.of(number);
            case Integer number -> Reply.Int.of(number);
            case Boolean whether -> new Reply.Truth(whether);
            case Collection<?> many ->
                new Reply.Array(many.stream().map(OutcomeCodec::replyOf).toList());
            default -> Reply.Bulk.of(cell.toString());
        };
    }

    /** Empty if the reply is not an outcome. */
    static Optional<Outcome> decode(Reply reply) {
        if (!(cellOf(reply) instanceof List<?> parts)) {
            return Optional.empty();
        }
        List<?> columns = (List<?>) parts.get(4);
        Table table = new Table(columns.stream().map(String::valueOf).toArray(String[]::new));
        for (Object row : (List<?>) parts.get(5)) {
            table.add(((List<?>) row).toArray());
        }
        return Optional.of(new Outcome(
                Outcome.State.valueOf((String) parts.get(0)),
                (String) parts.get(1),
                columns.isEmpty() ? Optional.empty() : Optional.of(table),
                (Long) parts.get(2),
                (Long) parts.get(3)));
    }

    private static Object cellOf(Reply reply) {
        return switch (reply) {
            case Reply.Int number -> number.value();
            case Reply.Truth whether -> whether.value();
            case Reply.Array many ->
                many.items().stream().map(OutcomeCodec::cellOf).toList();
            case Reply.Bulk text -> text.bytes().toString();
            default -> Table.NONE;
        };
    }
}
