// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.connection;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Clients.Operation;
import io.meridian.engine.command.NodeClients;
import io.meridian.engine.command.Session;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** CLIENT LIST, KILL and UNBLOCK: each node runs them on its own clients, and the caller's node merges the replies. */
final class ClientOperations {
    private static final Reply.Failure BAD_CLIENT_ID = new Reply.Failure("ERR Invalid client ID");
    private static final Reply.Failure NO_SUCH_CLIENT = new Reply.Failure("ERR No such client");

    private ClientOperations() {}

    static Operation list(Args args) {
        if (args.count() == 2) {
            return new Listing(args, NodeClients::all, Integer.MAX_VALUE);
        }
        if (args.isWord(2, "TYPE") && args.count() == 4) {
            ClientFilter.Kind kind = ClientFilter.Kind.of(args.bytesAt(3));
            return new Listing(
                    args,
                    clients -> clients.all().stream().filter(kind::includes).toList(),
                    Integer.MAX_VALUE);
        }
        if (args.isWord(2, "ID") && args.count() > 3) {
            List<Long> ids = new ArrayList<>();
            for (int i = 3; i < args.count(); i++) {
                ids.add(args.longAt(i, BAD_CLIENT_ID));
            }
            return new Listing(
                    args,
                    clients -> ids.stream()
                            .flatMap(id -> clients.find(id).stream())
                            .toList(),
                    ids.size());
        }
        throw Errors.syntax();
    }

    /** @param maxMatches the maximum number of matches; once it is reached, the reply does not wait for other nodes */
    private record Listing(Args line, Function<NodeClients, Collection<? extends Session>> matching, int maxMatches)
            implements Operation {
        @Override
        public Reply on(NodeClients clients) {
            return text(describe(clients).stream());
        }

        @Override
        public Response with(Session session) {
            List<String> local = describe(session.clients());
            if (local.size() >= maxMatches) {
                return text(local.stream());
            }
            return Response.of(session.clients()
                    .askOtherNodes(line, reply -> local.size() + linesOf(reply).count() >= maxMatches)
                    .thenApply(replies ->
                            text(Stream.concat(local.stream(), replies.stream().flatMap(Listing::linesOf)))));
        }

        private List<String> describe(NodeClients clients) {
            return matching.apply(clients).stream()
                    .map(session -> session.client().describe())
                    .toList();
        }

        private static Stream<String> linesOf(Reply reply) {
            return reply instanceof Reply.Verbatim text
                    ? text.bytes().toString().lines()
                    : Stream.empty();
        }
    }

    /** The CLIENT LIST reply with these lines, sorted by client ID. */
    static Reply text(Stream<String> lines) {
        // Each line starts with "id=" and a number, so a shorter first word means a lower ID.
        Comparator<String> byId =
                Comparator.<String>comparingInt(line -> line.indexOf(' ')).thenComparing(Comparator.naturalOrder());
        return new Reply.Verbatim(
                "txt", Bytes.of(lines.sorted(byId).map(line -> line + "\n").collect(Collectors.joining())));
    }

    static Operation kill(Args args) {
        return new Kill(args, args.count() == 3 ? ClientFilter.at(args.textAt(2)) : ClientFilter.parse(args, 2));
    }

    private record Kill(Args line, ClientFilter filter) implements Operation {
        @Override
        public Reply on(NodeClients clients) {
            return Reply.Int.of(filter.kill(clients));
        }

        @Override
        public Response with(Session session) {
            boolean isOldForm = line.count() == 3;
            int local = filter.kill(session);
            CompletableFuture<Void> drained = session.clients().whenKilledAreDrained();
            if (local > 0 && filter.matchesOneClient()) {
                return Response.of(drained.thenApply(_ -> reply(local, isOldForm)));
            }
            return Response.of(session.clients()
                    .askOtherNodes(line, reply -> filter.matchesOneClient() && numberOf(reply) > 0)
                    .thenCombine(drained, (replies, _) -> reply(local + sumOf(replies), isOldForm)));
        }

        private static Reply reply(long killed, boolean isOldForm) {
            if (isOldForm) {
                return killed > 0 ? Reply.OK : NO_SUCH_CLIENT;
            }
            return Reply.Int.of(killed);
        }
    }

    static Operation unblock(Args args) {
        long id = args.longAt(2);
        boolean withError = args.count() == 4 && args.isWord(3, "ERROR");
        if (args.count() > 3 && !withError && !(args.count() == 4 && args.isWord(3, "TIMEOUT"))) {
            throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        }
        return new Unblock(args, id, withError);
    }

    private record Unblock(Args line, long id, boolean withError) implements Operation {
        /** Returns nil if the client is not connected to this node. */
        @Override
        public Reply on(NodeClients clients) {
            if (clients.find(id).isEmpty()) {
                return Reply.NIL;
            }
            return clients.unblock(id, withError) ? Reply.ONE : Reply.ZERO;
        }

        @Override
        public Response with(Session session) {
            if (on(session.clients()) instanceof Reply.Int local) {
                return local;
            }
            return Response.of(session.clients()
                    .askOtherNodes(line, Reply.Int.class::isInstance)
                    .thenApply(replies -> sumOf(replies) > 0 ? Reply.ONE : Reply.ZERO));
        }
    }

    private static long sumOf(List<Reply> replies) {
        return replies.stream().mapToLong(ClientOperations::numberOf).sum();
    }

    private static long numberOf(Reply reply) {
        return reply instanceof Reply.Int number ? number.value() : 0;
    }
}
