// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.entry.Visibility;
import io.meridian.engine.entry.Visibility.ReadIndex;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** For a replica that finds no read index, so that such reads go to the leader. */
public final class NoVisibility implements Visibility {
    @Override
    public boolean findsReadIndexes() {
        return false;
    }

    @Override
    public void readIndex(boolean isLinearizable, Consumer<@Nullable ReadIndex> completion) {
        completion.accept(null);
    }

    @Override
    public boolean hasAllRegionWrites() {
        return false;
    }

    @Override
    public boolean hasQuorum(String region) {
        return false;
    }

    @Override
    public void whenVisibleIn(String region, long index, Consumer<Boolean> completion) {
        completion.accept(true);
    }
}
