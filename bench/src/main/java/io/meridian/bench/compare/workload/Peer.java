// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;

/** A system under test. */
public enum Peer {
    MERIDIAN("Meridian"),
    /** The earlier build of Meridian given by {@code --beside}. */
    EARLIER("earlier build"),
    REDIS_EVERYSEC("Redis everysec"),
    REDIS_ALWAYS("Redis always"),
    VALKEY_EVERYSEC("Valkey everysec"),
    VALKEY_ALWAYS("Valkey always"),
    /** A primary with two asynchronous replicas, all with {@code appendfsync always}. */
    VALKEY_REPLICATED("Valkey always + 2 replicas"),
    /** The same, with a pipelined {@code WAITAOF 1 1} after each write. */
    VALKEY_WAITAOF("Valkey with WAITAOF"),
    ETCD("etcd");

    /**
     * Returns the builds of Meridian and every configuration of the given products; throws IllegalArgumentException
     * for an unknown product.
     */
    public static Set<Peer> meridianAnd(Collection<String> products) {
        Set<Peer> peers = EnumSet.of(MERIDIAN, EARLIER);
        for (String product : products) {
            peers.addAll(
                    switch (product) {
                        case "redis" -> EnumSet.of(REDIS_EVERYSEC, REDIS_ALWAYS);
                        case "valkey" -> EnumSet.of(VALKEY_EVERYSEC, VALKEY_ALWAYS, VALKEY_REPLICATED, VALKEY_WAITAOF);
                        case "etcd" -> EnumSet.of(ETCD);
                        default ->
                            throw new IllegalArgumentException(
                                    "unknown peer " + product + "; the peers are redis, valkey, etcd");
                    });
        }
        return peers;
    }

    private final String title;

    Peer(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
