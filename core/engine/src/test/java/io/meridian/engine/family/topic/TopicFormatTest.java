// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ordered.Table;
import io.meridian.engine.testing.StoredFormatContract;
import org.junit.jupiter.api.Test;

class TopicFormatTest extends StoredFormatContract {
    TopicFormatTest() {
        super(TopicOperations.TYPES, "topic-formats.txt", "io.meridian.engine.topic", "io.meridian.engine.segment");
    }

    @Test
    void theTagsAreAboveThoseOfTheQueue() throws Exception {
        assertThat(tables()).extracting(Table::tag).allMatch(tag -> tag >= 128);
    }
}
