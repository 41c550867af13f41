// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.List;

/** Writes keys and arguments as base64, because they need not be text. */
final class Base64Text {
    private Base64Text() {}

    static String of(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    static List<String> of(List<ByteString> all) {
        return all.stream().map(Base64Text::of).toList();
    }
}
