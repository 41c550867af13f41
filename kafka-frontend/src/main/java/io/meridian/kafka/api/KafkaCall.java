// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import java.net.InetSocketAddress;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;

/** One request of an authenticated Kafka client. Its bytes stay valid until the response is complete. */
public interface KafkaCall {
    /** The header, the client's address and its principal. */
    RequestContext context();

    AbstractRequest request();

    /** The address that the client has connected to. */
    InetSocketAddress localAddress();

    TopicSession session();

    /** Sends no response, as for a Produce with {@code acks=0}. */
    void omitResponse();

    /** Closes the connection instead of responding, after the responses to earlier requests. */
    void disconnect();

    /**
     * Reserves memory for the response until it has been written. Waits briefly if there is none.
     *
     * @return the bytes that were granted, from 0 to those that were wanted
     */
    int reserve(int wantedBytes);

    default short version() {
        return context().apiVersion();
    }
}
