// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.List;

/** The JSON of a message and its parts. Fields that are not set are left out, and redacted ones are hidden. */
public final class MessageJson {
    private MessageJson() {}

    public static ObjectNode of(Message message) {
        MessageSpec spec = message.spec();
        ObjectNode json = Json.object()
                .put("messageId", message.id())
                .put("url", spec.target().url())
                .put("maxRetries", spec.target().retries())
                .put("notBefore", message.notBeforeMillis())
                .put("createdAt", message.createdMillis());
        Json.putText(json, "topicName", spec.origin().group());
        Json.putText(json, "endpointName", spec.origin().endpoint());
        Json.putText(json, "scheduleId", spec.origin().schedule());
        putOptions(json, spec);
        return json;
    }

    /** Adds the fields that messages and schedules have in common. */
    public static void putOptions(ObjectNode json, MessageSpec stored) {
        MessageSpec spec = Redaction.apply(stored);
        json.put("method", spec.target().method());
        Json.putHeaders(json, "header", spec.target().headers());
        Json.putBody(json, "body", spec.body());
        Json.putText(json, "retryDelayExpression", spec.target().retryDelay());
        spec.target().followsRedirects().ifPresent(follows -> json.put("followRedirects", follows));
        Json.putText(json, "queueName", spec.queue());
        // The documentation has the first spelling, and the JavaScript SDK's types have the second.
        Json.putText(json, "callerIP", spec.origin().callerIp());
        Json.putText(json, "callerIp", spec.origin().callerIp());
        spec.callback().ifPresent(callback -> putCallback(json, "callback", callback));
        spec.failureCallback().ifPresent(callback -> putCallback(json, "failureCallback", callback));
        spec.flowControl().ifPresent(flow -> putFlowControl(json, flow));
        putLabels(json, spec.labels());
    }

    private static void putCallback(ObjectNode json, String field, Callback callback) {
        json.put(field, callback.target().url());
        Json.putHeaders(json, field + "Header", callback.target().headers());
    }

    public static void putFlowControl(ObjectNode json, FlowControl flow) {
        json.put("flowControlKey", flow.key());
        if (flow.parallelism() > 0) {
            json.put("parallelism", flow.parallelism());
        }
        if (flow.rate() > 0) {
            json.put("rate", flow.rate());
        }
        json.put("period", Math.ceilDiv(flow.periodMillis(), 1_000));
    }

    public static void putLabels(ObjectNode json, List<String> labels) {
        if (!labels.isEmpty()) {
            json.put("label", labels.getFirst());
            labels.forEach(json.putArray("labels")::add);
        }
    }

    /** Adds a destination's response. If there was none, the error takes the place of its body. */
    public static void putResponse(ObjectNode json, DestinationResponse response) {
        json.put("responseStatus", response.status());
        Json.putHeaders(json, "responseHeader", response.headers());
        Json.putBody(json, "responseBody", response.status() == 0 ? Bytes.of(response.error()) : response.body());
    }
}
