// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.kafka.wire.KafkaServer;
import io.meridian.resp.RespServer;
import io.meridian.rest.RestServer;
import io.meridian.server.config.NodeConfig;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The RESP, REST and Kafka ports. */
final class ClientPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);

    private final Frontends frontends;
    private final KafkaParts kafka;
    private final RespServer resp;
    private final RestServer rest;

    /** Opens the ports, and adds them to the components. */
    ClientPorts(Frontends frontends, UsageParts usage, QueueParts queue, KafkaParts kafka, Components components)
            throws IOException {
        NodeConfig config = frontends.config();
        this.frontends = frontends;
        this.kafka = kafka;
        this.resp = components.listening("listen.resp", config.listen().resp(), frontends::respServer);
        this.rest = components.listening(
                "listen.rest",
                config.listen().rest(),
                at -> frontends.restServer(at, usage.restRoutes(), List.of(queue.restService(), kafka.restService())));
        resp.serveTunnels(rest::takeOverTunnel);
        if (config.kafka().listen().isPresent()) {
            // The Kafka parts close their port themselves.
            KafkaServer port =
                    Components.bind("listen.kafka", config.kafka().listen().get(), at -> kafka.listen(frontends, at));
            components.add(
                    "port registration",
                    frontends.shared().ports().add(port.address().getPort()));
        }
    }

    RespServer resp() {
        return resp;
    }

    RestServer rest() {
        return rest;
    }

    /** Stops reading, and answers the requests that have been read, until the deadline. */
    void drain(long deadlineNanos) {
        resp.stopReading();
        rest.stopReading();
        kafka.stopReading();
        long millis = Math.max(
                0,
                TimeUnit.NANOSECONDS.toMillis(
                        deadlineNanos - frontends.shared().clock().nanos()));
        try {
            if (!frontends.router().sessions().awaitAnswers(millis)) {
                LOG.warn(
                        "stopping with requests unanswered after {}",
                        frontends.config().timeouts().shutdown());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        resp.shutdownOutput();
        rest.shutdownOutput();
        kafka.server().ifPresent(KafkaServer::shutdownOutput);
        frontends.router().reportUsage();
    }

    /** Drops all client connections immediately. */
    void crash() {
        Components.closeQuietly("RESP port", resp);
        Components.closeQuietly("REST port", rest);
        Components.closeQuietly("Kafka parts", kafka);
    }
}
