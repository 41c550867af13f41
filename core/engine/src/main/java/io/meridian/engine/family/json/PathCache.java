// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.PathParser;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe cache of parsed paths. Applications send the same few paths repeatedly, and parsing one costs half as
 * much as evaluating it.
 *
 * <p>A parsed path is immutable and depends only on its text, so commands cannot observe the cache. It is
 * direct-mapped, so it holds at most a few hundred short paths whatever clients send.
 */
final class PathCache {
    private static final int SLOTS = 256;
    private static final int TEXT_BYTES_MAX = 128;

    private final AtomicReferenceArray<@Nullable JsonPath> paths = new AtomicReferenceArray<>(SLOTS);

    /**
     * Returns the parsed path for a text, which may be a slice of a command's buffer. Rejects invalid paths like the
     * parser.
     */
    JsonPath of(Bytes text) {
        if (text.length() > TEXT_BYTES_MAX) {
            return parse(text);
        }
        int slot = text.hashCode() & (SLOTS - 1);
        JsonPath cached = paths.getAcquire(slot);
        if (cached != null && cached.text().equals(text)) {
            return cached;
        }
        // Parse a copy: the path keeps slices of its text, and the command's buffer is reused.
        JsonPath path = parse(text.copy());
        paths.setRelease(slot, path);
        return path;
    }

    private static JsonPath parse(Bytes text) {
        return PathParser.parse(Documents.checked(text));
    }
}
