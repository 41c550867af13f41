// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.MeridianRegion.Node;
import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableColumn;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A measured database. */
enum Column implements TableColumn {
    REGION("survives a region"),
    NODE("survives a node");

    static final Ratio RATIO = new Ratio("ratio", "×", REGION, NODE);
    static final List<TableColumn> TABLE = List.of(REGION, NODE, RATIO);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String TOKEN = "token-of-the-spread-database";

    /** Adds the first database to the nodes' configuration, which always has the second. */
    static final String SETTINGS =
            "databases.spread: {id: 1, home: %s, survive: region, users: {default: {token: %s}}}\n"
                    .formatted(MeridianRegion.HOME, TOKEN);

    private final String title;

    Column(String title) {
        this.title = title;
    }

    Target at(Node node) {
        return this == NODE ? node.target() : new Target(node.target().port(), "default", TOKEN);
    }

    /** Waits until the database's leader is in the home region. */
    Target atLeader(MeridianRegion cluster) throws IOException, InterruptedException {
        try (RespClient client = RespClient.open(at(cluster.voters().getFirst()), TIMEOUT)) {
            return at(cluster.leader(client.info("meridian", "database_groups"), this::at));
        }
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public String toString() {
        return title;
    }
}
