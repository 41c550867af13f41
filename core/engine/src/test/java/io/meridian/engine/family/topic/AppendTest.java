// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import static io.meridian.engine.family.topic.TestTopics.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AppendTest {
    private final TestTopics topics = new TestTopics();

    AppendTest() {
        var _ = topics.create("clicks", 2);
    }

    @Test
    void batchesGetConsecutiveOffsetsAndKeepTheirChecksums() {
        assertThat(topics.append("clicks", 0, topics.batch("a", "b")).baseOffset())
                .isZero();
        assertThat(topics.append("clicks", 1, topics.batch("x")).baseOffset()).isZero();
        assertThat(topics.append("clicks", 0, topics.batch("c")).baseOffset()).isEqualTo(2);

        long hash = 0;
        for (Bytes batch : topics.batches("clicks", 0)) {
            BatchHeader header = BatchHeader.of(batch);
            assertThat(header.matches(batch.slice(BatchHeader.BYTES, batch.length())))
                    .isTrue();
            hash = Segment.chain(hash, header);
        }
        Segment segment = topics.log("clicks", 0).lastSegment().orElseThrow();
        assertThat(segment.hash()).isEqualTo(hash);
        assertThat(segment.endOffset()).isEqualTo(3);
    }

    @Test
    void theLastFiveBatchesOfAProducerAreRecognized() {
        for (int sequence = 0; sequence < 6; sequence++) {
            assertThat(send(0, sequence).baseOffset()).isEqualTo(sequence);
        }
        assertThat(send(0, 1).baseOffset()).isEqualTo(1);
        assertThat(errorOf(send(0, 0))).isEqualTo(TopicError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(errorOf(send(0, 7))).isEqualTo(TopicError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(topics.batches("clicks", 0)).hasSize(6);
    }

    @Test
    void aNewEpochStartsAtZeroAndFencesTheOldOne() {
        assertThat(errorOf(send(0, 41))).isEqualTo(TopicError.NONE);
        assertThat(errorOf(send(1, 42))).isEqualTo(TopicError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(errorOf(send(1, 0))).isEqualTo(TopicError.NONE);
        assertThat(errorOf(send(0, 42))).isEqualTo(TopicError.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void sequencesWrap() {
        assertThat(send(0, Integer.MAX_VALUE).baseOffset()).isZero();
        assertThat(send(0, 0).baseOffset()).isEqualTo(1);
    }

    @Test
    void theDiskQuotaRefusesNewBatchesButNotDuplicates() {
        assertThat(send(0, 0).baseOffset()).isZero();
        topics.limits = new TopicLimits(10, topics.state().totals().diskBytes());

        assertThat(errorOf(send(0, 1))).isEqualTo(TopicError.POLICY_VIOLATION);
        assertThat(send(0, 1).baseOffset()).isEqualTo(-1);
        assertThat(send(0, 0).baseOffset()).isZero();
    }

    @Test
    void aRefusedBatchDoesNotAffectTheOthers() {
        Bytes bytes = topics.batch("a").build();
        List<Append.Batch> batches = Stream.of(0, 2, 1)
                .map(partition -> new Append.Batch("clicks", partition, bytes, false, 0))
                .toList();

        assertThat(topics.run(new Append(batches)))
                .extracting(TestTopics::errorOf)
                .containsExactly(TopicError.NONE, TopicError.UNKNOWN_TOPIC_OR_PARTITION, TopicError.NONE);
        assertThat(topics.state().totals().diskBytes()).isEqualTo(2L * bytes.length());
    }

    private Append.Result send(int epoch, int sequence) {
        return topics.append("clicks", 0, topics.batch("a").from(7, epoch, sequence));
    }
}
