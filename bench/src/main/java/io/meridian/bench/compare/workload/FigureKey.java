// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import java.util.Comparator;

/** Identifies a figure by system, load, and the nodes that get the load. */
public record FigureKey(Peer peer, Load load, Clients clients) {
    /** The order of measurement on one system. */
    public static final Comparator<FigureKey> ORDER =
            Comparator.comparing(FigureKey::load).thenComparing(FigureKey::clients);

    /** The same figure of another system. */
    public FigureKey of(Peer other) {
        return new FigureKey(other, load, clients);
    }

    public FigureKey with(Clients other) {
        return new FigureKey(peer, load, other);
    }

    @Override
    public String toString() {
        return peer.title() + ": " + load.title() + clients.suffix();
    }
}
