// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.connection;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.NodeClients;
import io.meridian.engine.command.Session;
import io.meridian.engine.option.ArgReader;
import java.util.function.Predicate;

/** The filters of CLIENT KILL, which select the connections to close. */
final class ClientFilter {
    private static final Reply.Failure BAD_ID = new Reply.Failure("ERR client-id should be greater than 0");
    private static final Reply.Failure BAD_AGE = new Reply.Failure("ERR maxage is not an integer or out of range");

    private Predicate<Session> accepted = _ -> true;
    private boolean skipsCaller = true;
    private boolean matchesOneClient;

    private ClientFilter() {}

    /** The filter of CLIENT KILL's old form: the client with this address, even if it is the caller. */
    static ClientFilter at(String address) {
        ClientFilter filter = new ClientFilter();
        filter.accepted = session -> session.client().caller().address().equals(address);
        filter.skipsCaller = false;
        filter.matchesOneClient = true;
        return filter;
    }

    /** Parses filter-value pairs starting at an index. */
    static ClientFilter parse(Args args, int from) {
        ClientFilter filter = new ClientFilter();
        ArgReader reader = new ArgReader(args, from);
        while (reader.hasNext()) {
            filter.take(reader);
        }
        return filter;
    }

    private void take(ArgReader reader) {
        if (reader.take("ID", 1)) {
            long id = positive(reader, BAD_ID, BAD_ID);
            accepted = accepted.and(session -> session.client().id() == id);
            matchesOneClient = true;
        } else if (reader.take("TYPE", 1)) {
            accepted = accepted.and(Kind.of(reader.next())::includes);
        } else if (reader.take("ADDR", 1)) {
            String address = reader.next().toString();
            accepted =
                    accepted.and(session -> session.client().caller().address().equals(address));
        } else if (reader.take("LADDR", 1)) {
            String address = reader.next().toString();
            accepted = accepted.and(
                    session -> session.client().caller().localAddress().equals(address));
        } else if (reader.take("USER", 1)) {
            String user = reader.next().toString();
            accepted = accepted.and(session -> session.login().user().equals(user));
        } else if (reader.take("MAXAGE", 1)) {
            long age = positive(reader, BAD_AGE, new Reply.Failure("ERR maxage should be greater than 0"));
            accepted = accepted.and(session -> session.client().caller().ageSeconds() >= age);
        } else if (reader.take("SKIPME", 1)) {
            skipsCaller = yes(reader);
        } else {
            throw Errors.syntax();
        }
    }

    private static long positive(ArgReader reader, Reply.Failure noNumber, Reply.Failure tooSmall) {
        long number = reader.nextLong(noNumber);
        if (number <= 0) {
            throw new CommandException(tooSmall);
        }
        return number;
    }

    private static boolean yes(ArgReader reader) {
        if (reader.take("YES")) {
            return true;
        }
        if (reader.take("NO")) {
            return false;
        }
        throw Errors.syntax();
    }

    /** Whether the filter can match at most one client. */
    boolean matchesOneClient() {
        return matchesOneClient;
    }

    /** Closes the matching connections on a node other than the caller's, and returns their number. */
    int kill(NodeClients clients) {
        int killed = 0;
        for (Session session : clients.all()) {
            killed += accepted.test(session) && clients.kill(session.client().id()) ? 1 : 0;
        }
        return killed;
    }

    /**
     * Closes the matching connections on the caller's node, and returns their number. The caller's own is closed after
     * the reply.
     */
    int kill(Session caller) {
        int killed = 0;
        for (Session session : caller.clients().all()) {
            if (!accepted.test(session)) {
                continue;
            }
            if (session.client().id() != caller.client().id()) {
                killed += caller.clients().kill(session.client().id()) ? 1 : 0;
            } else if (!skipsCaller) {
                caller.client().closeAfterReply();
                killed++;
            }
        }
        return killed;
    }

    /** The client types of CLIENT LIST and CLIENT KILL. No connection here is ever of type MASTER or REPLICA. */
    enum Kind {
        NORMAL,
        MASTER,
        REPLICA,
        PUBSUB;

        static Kind of(Bytes name) {
            return switch (Casing.upper(name.toString())) {
                case "NORMAL" -> NORMAL;
                case "MASTER" -> MASTER;
                case "REPLICA", "SLAVE" -> REPLICA;
                case "PUBSUB" -> PUBSUB;
                default -> throw new CommandException(Errors.quoting("ERR Unknown client type '", name, "'"));
            };
        }

        /** Whether a connection is of this type. Connections between nodes are not clients. */
        boolean includes(Session session) {
            return this == (session.client().isSubscribed() ? PUBSUB : NORMAL);
        }
    }
}
