// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ordered.Table;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.testing.StoredFormatContract;
import org.junit.jupiter.api.Test;

class QueueFormatTest extends StoredFormatContract {
    QueueFormatTest() {
        super(QueueOperations.TYPES, "queue-formats.txt", "io.meridian.engine.queue");
    }

    @Test
    void theSigningKeysAreInTheTableThatBackupsLeaveOut() {
        assertThat(QueueTables.SIGNING_KEYS.tag()).isEqualTo(Table.SECRETS_TAG);
    }

    @Test
    void theTagsAreBelowThoseOfTopics() throws Exception {
        assertThat(tables()).extracting(Table::tag).allMatch(tag -> tag < 128);
    }
}
