// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.tools.GetOffsetShell;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's {@code kafka-get-offsets.sh}, in this JVM. {@link KafkaToolsIT} runs the other tools. */
class OffsetsToolIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("offsets-tool");

    @Test
    void itPrintsBothEndsOfAPartition() {
        KafkaRest.of(kafka.cluster(), KafkaFixture.NODE).produce(topic, 0, "a", "b", "c");

        assertThat(run("earliest").lines()).contains(topic + ":0:0");
        assertThat(run("latest").lines()).contains(topic + ":0:3");
    }

    private String run(String time) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        Exit.setExitProcedure(
                (status, _) -> assertThat(status).as("the exit status").isZero());
        try {
            GetOffsetShell.main("--bootstrap-server", kafka.clients().bootstrap(), "--topic", topic, "--time", time);
        } finally {
            Exit.resetExitProcedure();
            System.setOut(original);
        }
        return output.toString(StandardCharsets.UTF_8);
    }
}
