// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.meridian.engine.queue.workflow.model.StepRecord;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hides the event ids of a run's webhooks. Whoever knows one can call its webhook without a token. Steps pass the URL
 * on, so the id is hidden in every text of the run.
 */
final class WebhookSecrets {
    private static final String PLACEHOLDER = "REDACTED";

    /** The SDKs' ids are such words. Looking each word up takes one pass, however many webhooks a run has. */
    private static final Pattern WORD = Pattern.compile("[\\w-]+");

    private final Set<String> words;

    WebhookSecrets(Collection<StepRecord> steps) {
        this.words = steps.stream()
                .flatMap(step -> WORD.matcher(step.webhook()).results())
                .map(word -> word.group())
                .collect(Collectors.toSet());
    }

    void hideIn(JsonNode json) {
        if (words.isEmpty()) {
            return;
        }
        if (json instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, hidden(array.get(i)));
            }
        }
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            field.setValue(hidden(field.getValue()));
        }
    }

    private JsonNode hidden(JsonNode value) {
        if (value.isTextual()) {
            return TextNode.valueOf(hiddenIn(value.textValue()));
        }
        hideIn(value);
        return value;
    }

    private String hiddenIn(String text) {
        return WORD.matcher(text).replaceAll(word -> words.contains(word.group()) ? PLACEHOLDER : word.group());
    }
}
