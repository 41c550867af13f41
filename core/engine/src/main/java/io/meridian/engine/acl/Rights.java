// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A user's permissions without the passwords. A script carries its caller's rights to every replica.
 *
 * @param user the user's name, for error messages
 * @param selectors at least one; a command may run if any of them allows it
 */
public record Rights(String user, List<Selector> selectors) {
    public Rights {
        selectors = List.copyOf(selectors);
    }

    /** Whether everything is allowed. */
    public boolean allowsEverything() {
        return selectors.contains(Selector.EVERYTHING);
    }

    /** Encodes the rights for {@link #of}; empty if everything is allowed. */
    public Bytes encoded() {
        if (allowsEverything()) {
            return Bytes.EMPTY;
        }
        ByteWriter out = new ByteWriter(64);
        out.bytes(Bytes.of(user));
        write(selectors, out);
        return out.toBytes();
    }

    /** Decodes a non-empty result of {@link #encoded}. */
    public static Rights of(Bytes encoded) {
        ByteReader in = new ByteReader(encoded);
        return new Rights(in.bytes().toString(), read(in));
    }

    static void write(List<Selector> selectors, ByteWriter out) {
        out.varint(selectors.size());
        selectors.forEach(selector -> selector.writeTo(out));
    }

    static List<Selector> read(ByteReader in) {
        List<Selector> selectors = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            selectors.add(Selector.readFrom(in));
        }
        return selectors;
    }
}
