// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams on one node. {@link TransactionsClusterIT} adds restarts and faults. */
class KafkaStreamsIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    @Test
    void wordsAreCountedExactlyOnce(@TempDir Path folder) throws Exception {
        try (WordCount words = new WordCount(kafka.clients())) {
            var _ = words.start(folder);
            words.write(10);
            words.awaitCounts();
        }
    }
}
