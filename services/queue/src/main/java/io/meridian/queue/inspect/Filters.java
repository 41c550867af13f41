// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import io.meridian.engine.Casing;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Filter.Field;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Progress;
import io.meridian.queue.paging.Parameters;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a {@link Filter} from a request's parameters. */
public final class Filters {
    /** The parameters whose values are compared as they are. */
    private static final List<Map.Entry<String, Field>> PLAIN = List.of(
            Map.entry("messageId", Field.MESSAGE_ID),
            Map.entry("topicName", Field.GROUP),
            Map.entry("queueName", Field.QUEUE),
            Map.entry("scheduleId", Field.SCHEDULE),
            Map.entry("label", Field.LABEL),
            Map.entry("flowControlKey", Field.FLOW_CONTROL_KEY),
            Map.entry("callerIp", Field.CALLER_IP),
            Map.entry("callerIP", Field.CALLER_IP));

    /** The parameters that all lists of messages take. */
    public static final Set<String> COMMON = Stream.concat(
                    PLAIN.stream().map(Map.Entry::getKey), Stream.of("url", "host", "path", "fromDate", "toDate"))
            .collect(Collectors.toUnmodifiableSet());

    /** The times with ten digits, which as seconds are the years 2001 to 2286. */
    private static final long SECONDS_MIN = 1_000_000_000L;

    private static final long SECONDS_MAX = 9_999_999_999L;

    private Filters() {}

    /** {@link #COMMON} and further names. */
    public static Set<String> with(String... more) {
        return Stream.concat(COMMON.stream(), Arrays.stream(more)).collect(Collectors.toUnmodifiableSet());
    }

    /** Reads the {@link #COMMON} parameters, and the condition on a response's status. */
    public static Filter parse(Parameters parameters) {
        long fromMillis = dateOf(parameters, "fromDate").orElse(0L);
        long toMillis = dateOf(parameters, "toDate").orElse(Long.MAX_VALUE);
        if (fromMillis > toMillis) {
            throw Parameters.invalid("fromDate", "is later than toDate");
        }
        Filter filter = Filter.ALL.between(fromMillis, toMillis);
        for (Map.Entry<String, Field> plain : PLAIN) {
            filter = and(filter, plain.getValue(), parameters.list(plain.getKey()).stream());
        }
        filter = and(filter, Field.URL, parameters.unsplit("url").stream());
        filter = and(filter, Field.HOST, parameters.list("host").stream().map(Casing::lower));
        filter = and(
                filter,
                Field.RESPONSE_STATUS,
                parameters.list("responseStatus").stream()
                        .map(status -> Long.toString(Parameters.numberOf("responseStatus", status))));
        return and(filter, Field.PATH, pathsOf(parameters).stream());
    }

    /** Reads the conditions on an event's state and a message's stage as well. */
    static Filter parseWithOutcome(Parameters parameters) {
        Filter filter = parse(parameters);
        filter = and(filter, Field.STATE, parameters.list("state").stream().flatMap(Filters::statesOf));
        return and(filter, Field.STAGE, parameters.list("stage").stream().map(Filters::stageOf));
    }

    /** Adds a condition if its parameter is given. */
    private static Filter and(Filter filter, Field field, Stream<String> values) {
        List<String> given = values.toList();
        return given.isEmpty() ? filter : filter.and(field, given);
    }

    /** A time in seconds is refused: as a lower bound it would select everything. */
    private static Optional<Long> dateOf(Parameters parameters, String name) {
        Optional<Long> millis = parameters.number(name);
        if (millis.isPresent() && millis.get() >= SECONDS_MIN && millis.get() <= SECONDS_MAX) {
            throw Parameters.invalid(name, "must be in Unix milliseconds, but looks like seconds");
        }
        return millis;
    }

    /** A path may contain commas, so only a comma before a slash separates two. */
    private static List<String> pathsOf(Parameters parameters) {
        List<String> paths = parameters.unsplit("path").stream()
                .flatMap(path -> Arrays.stream(path.split(",(?=/)", -1)))
                .toList();
        return parameters.bounded("path", paths);
    }

    private static Stream<String> statesOf(String given) {
        String name = Casing.upper(given);
        return switch (name) {
            case "IN_PROGRESS" ->
                Stream.of(Event.State.ACTIVE, Event.State.RETRY, Event.State.ERROR)
                        .map(Enum::name);
            case "CANCELLED" -> Stream.of(Event.State.CANCELED.name());
            default -> Stream.of(oneOf("state", name, Arrays.stream(Event.State.values())));
        };
    }

    private static String stageOf(String given) {
        return oneOf("stage", given, Arrays.stream(Progress.Stage.values()).filter(stage -> !stage.isFinal()));
    }

    private static String oneOf(String parameter, String name, Stream<? extends Enum<?>> constants) {
        return oneOf(parameter, name, constants.map(constant -> constant.name()).toList());
    }

    /** The name that a parameter's value stands for, in any case. */
    public static String oneOf(String parameter, String given, List<String> names) {
        String name = Casing.upper(given);
        if (!names.contains(name)) {
            throw Parameters.invalid(parameter, "must be one of " + String.join(", ", names));
        }
        return name;
    }
}
