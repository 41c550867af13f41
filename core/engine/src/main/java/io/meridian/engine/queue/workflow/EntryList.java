// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Run;
import java.util.List;

/** The JSON in which the SDK receives a run's entries. */
public final class EntryList {
    private EntryList() {}

    public static Bytes of(List<Entry> entries) {
        JsonWriter json = new JsonWriter().open('[');
        for (Entry entry : entries) {
            json.open('{')
                    .field("messageId", entry.messageId())
                    .field("callType", "step")
                    .name("body")
                    .base64(entry.body())
                    .close('}');
        }
        return json.close(']').toBytes();
    }

    /** Whether the SDK may read a run's entries. That would reveal a redacted body, so such a run never does. */
    public static boolean mayBeFetched(Run run) {
        return !run.options().redacted().body();
    }
}
