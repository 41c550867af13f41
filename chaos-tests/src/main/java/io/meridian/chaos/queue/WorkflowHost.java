// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.queue.check.StepResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A Node.js process that serves a workflow with the real SDK, and reports the results of steps. */
public final class WorkflowHost implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** It lies with the server's tests, which install the SDK. */
    private static final String SCRIPT = "integration-tests/src/test/js/chaos-workflow.mjs";

    private final Process process;
    private final String url;

    /** Why this machine cannot run workflows; empty if it can. */
    public static Optional<String> obstacle(Path root) {
        if (!Files.isDirectory(root.resolve(SCRIPT).resolveSibling("node_modules/@upstash/workflow"))) {
            return Optional.of("@upstash/workflow is not installed: run npm ci in integration-tests/src/test/js");
        }
        boolean hasNode = Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "node")));
        return hasNode ? Optional.empty() : Optional.of("Node.js is not installed");
    }

    /** @param keys the response of {@code GET /v2/keys} */
    WorkflowHost(Path root, QueueClient client, JsonNode keys, QueueEvents events, Path log) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("node", root.resolve(SCRIPT).toString()));
        client.cluster()
                .layout()
                .nodes()
                .forEach(node -> command.add("http://" + client.cluster().rest(node)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.contains("QSTASH_") || name.startsWith("UPSTASH_"));
        environment.put("QSTASH_URL", command.getLast());
        environment.put("QSTASH_TOKEN", client.token());
        environment.put("QSTASH_CURRENT_SIGNING_KEY", keys.path("current").asText());
        environment.put("QSTASH_NEXT_SIGNING_KEY", keys.path("next").asText());
        this.process = builder.start();
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        String first = output.readLine();
        if (first == null) {
            throw new IOException("the workflow's process has exited; see " + log);
        }
        this.url = first;
        Thread.ofPlatform()
                .daemon()
                .name("workflow-output")
                .start(() -> output.lines().forEach(line -> events.add(parse(line))));
    }

    private static StepResult parse(String line) {
        try {
            return JSON.readValue(line, StepResult.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String url() {
        return url;
    }

    /** The process exits when its input closes, so it does not outlive a harness that is killed either. */
    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
    }
}
