// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

/** What an edge counts. Each constant is the metric {@code meridian_edge_<metric>_total}. */
public enum EdgeEvent {
    HIT("hits", "Reads served from the cache."),
    MISS("misses", "Cacheable reads that waited for an origin's reply."),
    STALE("stale.hits", "Reads served from the cache while no origin confirmed it."),
    BYPASS("bypasses", "Cacheable reads that were passed through instead, such as linearizable ones."),
    SHARED_MISS("shared.misses", "Misses that shared the request of an equal miss."),
    INVALIDATION("invalidations", "Cache entries dropped because of a write."),
    EVICTION("evictions", "Cache entries dropped because the cache was full."),
    LINK_RESET("link.resets", "Times that all entries of a credential were dropped with its link."),
    RESP_PASSED("resp.passed", "RESP commands passed through to an origin."),
    REST_PASSED("rest.passed", "HTTP requests passed through to an origin."),
    UNAVAILABLE("unavailable", "Requests refused because no origin answered."),
    UNKNOWN_OUTCOME("unknown.outcomes", "Requests whose origin was lost before it replied."),
    ORIGIN_CHANGE("origin.changes", "Changes of the preferred origin, to or from none included.");

    private final String metric;
    private final String doc;

    EdgeEvent(String metric, String doc) {
        this.metric = metric;
        this.doc = doc;
    }

    /** The last part of the metric's dotted name. */
    public String metric() {
        return metric;
    }

    public String doc() {
        return doc;
    }
}
