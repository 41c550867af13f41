// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.List;

/**
 * A named set of endpoints, each of which gets its own copy of a message. QStash's API calls it a topic.
 *
 * @param defaults option headers that the API applies to each publication
 */
public record UrlGroup(
        String name, long createdMillis, long updatedMillis, List<Endpoint> endpoints, List<Header> defaults) {
    /** A destination; its name is optional. */
    public record Endpoint(String name, String url) {}
}
