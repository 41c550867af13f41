// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Problem;
import java.util.List;
import java.util.stream.Collectors;

/** An invalid configuration; the message lists every problem found, one per line. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient List<Problem> problems;

    public ConfigException(List<Problem> problems) {
        super(problems.stream().map(Problem::toString).collect(Collectors.joining(System.lineSeparator())));
        this.problems = List.copyOf(problems);
    }

    public List<Problem> problems() {
        return problems;
    }
}
