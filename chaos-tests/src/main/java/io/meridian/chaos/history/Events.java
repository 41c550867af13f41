// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.history;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collects the events of a run, which are records of any type. Thread-safe. */
public class Events {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Queue<Record> events = new ConcurrentLinkedQueue<>();

    public void add(Record event) {
        events.add(event);
    }

    /** The events of one type, in the order in which they were added. */
    public <T extends Record> List<T> all(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Writes one event per line, in the order in which they ended. */
    public void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Record event : events) {
            lines.add(JSON.writeValueAsString(Map.of(event.getClass().getSimpleName(), event)));
        }
        Files.write(file, lines);
    }
}
