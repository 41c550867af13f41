// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.family.json.document.Json;

/** Hands out a value for several locations: the value itself first, then copies. */
final class Copies {
    private final Json value;
    private boolean isOriginalUsed;

    Copies(Json value) {
        this.value = value;
    }

    Json next() {
        if (isOriginalUsed) {
            return value.copy();
        }
        isOriginalUsed = true;
        return value;
    }
}
