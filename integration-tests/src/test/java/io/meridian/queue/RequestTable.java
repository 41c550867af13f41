// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.testkit.Await;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends rows of the form {@code METHOD route | Header: value & … | body -> check ; …}, with routes below {@code /v2}.
 *
 * <p>The status must be 2xx, unless a check is a status. The other checks start with a JSON pointer: {@code /a} exists,
 * {@code !/a} does not, {@code /a=text} compares, and {@code /a>name} stores the value for {@code $name}. A row that
 * starts with "await" is repeated until it holds.
 */
final class RequestTable {
    private static final Pattern VARIABLE = Pattern.compile("\\$([a-zA-Z]+)");
    private static final String AWAIT = "await ";

    private final QueueClient client;
    private final Map<String, String> variables = new HashMap<>();
    private final List<String> failures = new ArrayList<>();

    RequestTable(QueueClient client) {
        this.client = client;
    }

    void set(String name, Object value) {
        variables.put(name, value.toString());
    }

    long number(String name) {
        return Long.parseLong(valueOf(name));
    }

    private String valueOf(String name) {
        return Objects.requireNonNull(variables.get(name), () -> "no $" + name + ", after " + failures);
    }

    void run(String rows) {
        for (String row : rows.lines().toList()) {
            String line = VARIABLE.matcher(row).replaceAll(name -> Matcher.quoteReplacement(valueOf(name.group(1))));
            if (line.startsWith(AWAIT)) {
                String awaited = line.substring(AWAIT.length());
                Await.until(() -> send(awaited).toString(), () -> send(awaited).isEmpty());
            } else {
                failures.addAll(send(line));
            }
        }
    }

    /** Fails with every row that has not held. */
    void verify() {
        assertThat(failures).isEmpty();
    }

    private List<String> send(String row) {
        String[] halves = row.split(" -> ", 2);
        String[] parts = (halves[0] + "||").split("\\|", -1);
        String[] target = parts[0].strip().split(" +", 2);
        String[] headers = Arrays.stream(parts[1].strip().split(" & ", -1))
                .filter(header -> !header.isEmpty())
                .flatMap(header -> Arrays.stream(header.split(": ", 2)))
                .toArray(String[]::new);
        Answer answer = client.send(target[0], "/v2/" + target[1], parts[2].strip(), headers);
        List<String> checks = halves.length == 1 ? List.of() : List.of(halves[1].split(" ; ", -1));
        if (answer.status() / 100 != 2 && !checks.contains(Integer.toString(answer.status()))) {
            return List.of(row + " got " + answer.status() + " " + answer.body());
        }
        List<String> failed =
                checks.stream().filter(check -> !holds(check, answer)).toList();
        return failed.isEmpty() ? failed : List.of(halves[0] + " fails " + failed + " with " + answer.body());
    }

    private boolean holds(String check, Answer answer) {
        if (Character.isDigit(check.charAt(0))) {
            return answer.status() == Integer.parseInt(check);
        }
        if (check.startsWith("!")) {
            return answer.json().at(check.substring(1)).isMissingNode();
        }
        String[] parts = check.splitWithDelimiters("[=>]", 2);
        JsonNode found = answer.json().at(parts[0]);
        if (found.isMissingNode() || parts.length == 1) {
            return !found.isMissingNode();
        }
        if (parts[1].equals(">")) {
            set(parts[2], found.asText());
            return true;
        }
        return found.asText().equals(parts[2]);
    }
}
