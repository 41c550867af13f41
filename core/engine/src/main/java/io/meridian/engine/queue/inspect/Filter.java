// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects messages, dead letters or events. All conditions must hold, each by any one of its values.
 *
 * @param fromMillis inclusive
 * @param toMillis inclusive
 */
public record Filter(List<Condition> conditions, long fromMillis, long toMillis) {
    public static final Filter ALL = new Filter(List.of(), 0, Long.MAX_VALUE);

    /** What a condition compares. */
    public enum Field {
        MESSAGE_ID,
        DEAD_LETTER_ID,
        URL,
        /** With or without the port, in lower case. */
        HOST,
        PATH,
        GROUP,
        QUEUE,
        SCHEDULE,
        LABEL,
        FLOW_CONTROL_KEY,
        CALLER_IP,
        /** "true" or "false": whether the message belongs to a workflow run. */
        WORKFLOW,
        RESPONSE_STATUS,
        /** The name of an {@link Event.State}. */
        STATE,
        /** The name of a {@link Progress.Stage}. */
        STAGE
    }

    /** Holds if a field has one of the values, and therefore never if there are none. */
    public record Condition(Field field, List<String> values) {}

    public Filter and(Field field, List<String> values) {
        List<Condition> more = new ArrayList<>(conditions);
        more.add(new Condition(field, values));
        return new Filter(more, fromMillis, toMillis);
    }

    public Filter between(long firstMillis, long lastMillis) {
        return new Filter(conditions, firstMillis, lastMillis);
    }

    public boolean covers(long millis) {
        return fromMillis <= millis && millis <= toMillis;
    }

    public boolean restricts(Field field) {
        return conditions.stream().anyMatch(condition -> condition.field == field);
    }

    /** The values of all conditions on a field. */
    public List<String> valuesOf(Field field) {
        return conditions.stream()
                .filter(condition -> condition.field == field)
                .flatMap(condition -> condition.values.stream())
                .toList();
    }

    /** Whether the conditions on a field hold for this value. */
    public boolean allows(Field field, String value) {
        for (Condition condition : conditions) {
            if (condition.field == field && !condition.values.contains(value)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the conditions on what a publisher has specified hold. The caller checks the others. */
    public boolean matches(MessageSpec spec) {
        for (Condition condition : conditions) {
            if (!holds(condition.field, condition.values, spec)) {
                return false;
            }
        }
        return true;
    }

    private static boolean holds(Field field, List<String> values, MessageSpec spec) {
        Target target = spec.target();
        return switch (field) {
            case URL -> values.contains(target.url());
            case HOST -> values.contains(target.authority()) || values.contains(withoutPort(target.authority()));
            case PATH -> values.contains(pathOf(target));
            case GROUP -> values.contains(spec.origin().group());
            case QUEUE -> values.contains(spec.queue());
            case SCHEDULE -> values.contains(spec.origin().schedule());
            case LABEL -> spec.labels().stream().anyMatch(values::contains);
            case FLOW_CONTROL_KEY ->
                spec.flowControl().filter(flow -> values.contains(flow.key())).isPresent();
            case CALLER_IP -> values.contains(spec.origin().callerIp());
            case WORKFLOW -> values.contains(String.valueOf(spec.workflow().isPresent()));
            case MESSAGE_ID, DEAD_LETTER_ID, RESPONSE_STATUS, STATE, STAGE -> true;
        };
    }

    private static String withoutPort(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }

    private static String pathOf(Target target) {
        String url = target.url();
        int start = indexOfAny(url, "/?#", url.indexOf("://") + "://".length());
        int end = indexOfAny(url, "?#", start);
        return start == end ? "/" : url.substring(start, end);
    }

    /** The text's length if it has none of the characters. */
    private static int indexOfAny(String text, String characters, int from) {
        int index = Math.min(from, text.length());
        while (index < text.length() && characters.indexOf(text.charAt(index)) < 0) {
            index++;
        }
        return index;
    }
}
