// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

/** The nodes among which a load's connections are divided. */
public enum Clients {
    ALL_NODES("on all nodes"),
    FOLLOWERS("at the followers"),
    /** Meridian's or etcd's leader, or the primary of Redis or Valkey. */
    LEADER("at the leader");

    private final String title;

    Clients(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** The words to append to a figure's name; none for the leader, which most loads use. */
    public String suffix() {
        return this == LEADER ? "" : ", clients " + title;
    }
}
