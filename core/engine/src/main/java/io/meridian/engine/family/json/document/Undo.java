// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import java.util.ArrayList;
import java.util.List;

/**
 * Reverts a command's in-place changes if a later change is rejected. The cost is proportional to the changes, not to
 * the document's size.
 */
public final class Undo {
    private final List<Runnable> restores = new ArrayList<>();

    void add(Runnable restore) {
        restores.add(restore);
    }

    /** Reverts the changes in reverse order. */
    public void run() {
        for (int i = restores.size() - 1; i >= 0; i--) {
            restores.get(i).run();
        }
    }
}
