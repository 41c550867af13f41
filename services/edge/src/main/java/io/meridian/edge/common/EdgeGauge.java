// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

/** The current values that an edge reports. Each constant is the metric {@code meridian_edge_<metric>}. */
public enum EdgeGauge {
    CACHE_BYTES("cache.bytes", "The memory that the cache's entries take."),
    CACHE_ENTRIES("cache.entries", "Replies in the cache."),
    LINKS("links", "Cache links: one for each credential in use."),
    RESP_CONNECTIONS("resp.connections", "Connected RESP clients."),
    REST_CONNECTIONS("rest.connections", "Connected HTTP clients.");

    private final String metric;
    private final String doc;

    EdgeGauge(String metric, String doc) {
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
