// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.protocol;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.metadata.AddressList;
import io.meridian.metadata.Consistency;
import io.meridian.router.listener.ClientOrigins;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The reply to {@code MERIDIAN EDGE LINK}: what a credential opens, and what the edge must enforce on its hits. The
 * origin resets the link when any of it changes, except {@code hitsAllowed}.
 *
 * @param userLevel the user's own level, or that of the login name; it overrides the database's defaults
 * @param allowList empty allows every address
 * @param domain the wildcard domain, below which each database has the endpoint {@code name.domain}
 * @param hitsAllowed see {@link Progress#hitsAllowed}
 * @param rightsHash tells the user's rights from others; empty from an origin of version 0.3.0
 */
public record LinkGrant(
        int databaseId,
        String database,
        String user,
        Optional<Consistency> userLevel,
        Consistency respLevel,
        Consistency restLevel,
        AddressList allowList,
        Optional<String> domain,
        long hitsAllowed,
        OptionalLong rightsHash) {
    /** Throws CorruptBytesException for any other reply. */
    public static LinkGrant of(Reply reply) {
        Fields fields = new Fields(reply);
        return new LinkGrant(
                (int) fields.number(),
                fields.text(),
                fields.text(),
                fields.optionalText().map(Fields::levelOf),
                fields.level(),
                fields.level(),
                fields.optionalText().map(LinkGrant::allowListOf).orElse(AddressList.EMPTY),
                fields.optionalText(),
                fields.number(),
                fields.appendedNumber());
    }

    private static AddressList allowListOf(String text) {
        try {
            return AddressList.parse(text);
        } catch (IllegalArgumentException _) {
            throw new CorruptBytesException("an origin's message has an invalid allow-list");
        }
    }

    public Reply toReply() {
        List<Reply> items = new ArrayList<>(List.of(
                Reply.Int.of(databaseId),
                Reply.Bulk.of(database),
                Reply.Bulk.of(user),
                Reply.Bulk.of(userLevel.map(Consistency::text).orElse("")),
                Reply.Bulk.of(respLevel.text()),
                Reply.Bulk.of(restLevel.text()),
                Reply.Bulk.of(String.join(",", allowList.entries())),
                Reply.Bulk.of(domain.orElse("")),
                Reply.Int.of(hitsAllowed)));
        rightsHash.ifPresent(hash -> items.add(Reply.Int.of(hash)));
        return new Reply.Array(items);
    }

    /** Whether both are known to let the same clients read the same keys, at the same levels. */
    public boolean grantsSameAs(LinkGrant other) {
        return rightsHash.isPresent()
                && rightsHash.equals(other.rightsHash)
                && databaseId == other.databaseId
                && database.equals(other.database)
                && user.equals(other.user)
                && userLevel.equals(other.userLevel)
                && respLevel.equals(other.respLevel)
                && restLevel.equals(other.restLevel)
                && allowList.entries().equals(other.allowList.entries())
                && domain.equals(other.domain);
    }

    /**
     * Whether the database accepts a client of the edge.
     *
     * @param hosts the client's TLS server name and Host headers, as far as it has sent them
     */
    public boolean admits(InetAddress client, List<String> hosts) {
        if (!allowList.isEmpty() && !allowList.contains(client)) {
            return false;
        }
        return domain.isEmpty()
                || hosts.stream()
                        .flatMap(host -> ClientOrigins.endpointOf(host, domain.get()).stream())
                        .allMatch(database::equals);
    }
}
