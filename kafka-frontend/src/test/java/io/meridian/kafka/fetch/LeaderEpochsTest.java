// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderEpochsTest {
    /**
     * Epoch 10 has the offsets 5 to 19, and epoch 20 those to 29. The current epoch, 40, has none yet. Another copy has
     * diverged at offset 12, in epoch 17.
     */
    private static final ReadBounds.Result BOUNDS = new ReadBounds.Result(
            TopicError.NONE,
            Topic.Id.NONE,
            40,
            new Partition(
                    0,
                    30,
                    0,
                    0,
                    List.of(new Partition.EpochStart(10, 5), new Partition.EpochStart(20, 20)),
                    List.of(new Partition.EpochStart(17, 12))),
            30);

    @ParameterizedTest
    @CsvSource({"-1,-1,-1", "3,3,5", "10,10,20", "15,10,20", "17,17,12", "20,20,30", "39,20,30", "40,40,30", "41,-1,-1"
    })
    void anEpochEndsWhereTheNextOneStarts(int requested, int epoch, long offset) {
        assertThat(LeaderEpochs.endOf(requested, BOUNDS)).isEqualTo(new LeaderEpochs.End(epoch, offset));
    }

    @ParameterizedTest
    @CsvSource({"4,-1", "5,10", "19,10", "20,20", "29,20", "30,40"})
    void anOffsetHasTheEpochInWhichItWasWritten(long offset, int epoch) {
        assertThat(LeaderEpochs.epochAt(offset, BOUNDS)).isEqualTo(epoch);
    }
}
