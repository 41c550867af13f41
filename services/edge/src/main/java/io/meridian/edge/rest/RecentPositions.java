// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.rest.message.ResponseEncoder;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The session tokens that were last issued to each client, keyed by credential and address. Thread-safe.
 *
 * <p>They replace two things that a node remembers: the session of a keep-alive connection, and the token that some
 * versions of {@code @upstash/redis} send one request late.
 */
final class RecentPositions {
    /**
     * Limit (edge-http): Remembered session tokens | {CLIENTS_MAX} clients, with {POSITIONS_MAX} each | Rarely used
     * clients, and the oldest tokens, are dropped
     */
    private static final int CLIENTS_MAX = 10_000;

    /** Longer than a connection may be idle. */
    private static final Duration UNUSED_MAX = Duration.ofMinutes(5);

    /** The edge cannot merge tokens, and concurrent requests to a database with several homes yield unrelated ones. */
    private static final int POSITIONS_MAX = 8;

    private record Client(Credential credential, InetAddress address) {}

    private final Cache<Client, List<Position>> latest = Caffeine.newBuilder()
            .maximumSize(CLIENTS_MAX)
            .expireAfterAccess(UNUSED_MAX)
            .build();

    /**
     * What a request's session has seen.
     *
     * @param claimed from the request's own header
     * @param remembered from earlier responses; none of them covers another
     */
    record Session(Position claimed, List<Position> remembered) {
        /** The one position that covers all others; null if there is none, so that only an origin can combine them. */
        @Nullable
        Position highest() {
            if (remembered.stream().allMatch(claimed::covers)) {
                return claimed;
            }
            return remembered.size() == 1 && remembered.getFirst().covers(claimed) ? remembered.getFirst() : null;
        }
    }

    Session of(EdgeRequest request) {
        Client client = clientOf(request);
        List<Position> remembered = client == null ? null : latest.getIfPresent(client);
        return new Session(
                Position.parse(request.headers().get(ResponseEncoder.SYNC_TOKEN, "")),
                remembered == null ? List.of() : remembered);
    }

    /** Remembers the token of a response, in place of those that its request started from. */
    void record(EdgeRequest request, Session before, Position issued) {
        Client client = clientOf(request);
        if (client == null || issued.isNone()) {
            return;
        }
        // A token that only repeats the client's claim may be forged, and other clients would wait for it.
        boolean isProven = !before.claimed().covers(issued);
        boolean isNew = isProven && !covers(before.remembered(), issued);
        // An origin leaves out what belongs to a history that has ended, as after a restore.
        boolean isSuperseded = !before.remembered().stream().allMatch(issued::covers);
        if (isNew || isSuperseded) {
            var _ = latest.asMap().compute(client, (_, known) -> {
                List<Position> kept = new ArrayList<>(known == null ? List.of() : known);
                kept.removeAll(before.remembered());
                return isProven ? with(kept, issued) : List.copyOf(kept);
            });
        }
    }

    private static List<Position> with(List<Position> positions, Position issued) {
        if (!covers(positions, issued)) {
            positions.removeIf(issued::covers);
            positions.add(issued);
        }
        return List.copyOf(positions.subList(Math.max(0, positions.size() - POSITIONS_MAX), positions.size()));
    }

    private static boolean covers(List<Position> positions, Position other) {
        return positions.stream().anyMatch(position -> position.covers(other));
    }

    private static @Nullable Client clientOf(EdgeRequest request) {
        Credential credential = request.credential();
        return credential == null
                ? null
                : new Client(credential, request.client().getAddress());
    }
}
