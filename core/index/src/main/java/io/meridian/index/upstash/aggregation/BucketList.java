// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reply of an operator whose buckets are a list or, with the option "keyed", a map. */
final class BucketList {
    private final ReplyMaps maps;
    private final ReplyMaps.@Nullable Entries keyed;
    private final List<Reply> listed = new ArrayList<>();

    BucketList(ReplyMaps maps, boolean isKeyed) {
        this.maps = maps;
        this.keyed = isKeyed ? maps.start() : null;
    }

    void add(String key, Reply bucket) {
        if (keyed == null) {
            listed.add(bucket);
        } else {
            keyed.put(key, bucket);
        }
    }

    Reply.Pairs build() {
        return maps.start()
                .put("buckets", keyed == null ? new Reply.Array(listed) : keyed.build())
                .build();
    }
}
