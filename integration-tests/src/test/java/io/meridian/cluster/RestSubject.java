// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.engine.Bytes;
import io.meridian.engine.testing.differential.RespReader;
import io.meridian.engine.testing.differential.RespValue;
import io.meridian.engine.testing.differential.Subject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Adapts a node's REST API for the differential tests. Replies are requested in RESP2 format.
 *
 * <p>Text commands are sent as JSON: one to {@code /}, several to {@code /pipeline}. JSON cannot carry binary
 * arguments, so such a command is sent alone, in the path.
 */
public final class RestSubject implements Subject {
    /** Slightly below the limit for a request line. */
    private static final int PATH_MAX = 32_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ObjectMapper json = new ObjectMapper();
    private final String url;
    private final String token;

    public RestSubject(String url, String token) {
        this.url = url;
        this.token = token;
    }

    /** Returns whether any request form can carry this command. */
    public static boolean canCarry(List<Bytes> command) {
        return isText(command) || path(command).length() <= PATH_MAX;
    }

    @Override
    public String name() {
        return "REST";
    }

    @Override
    public List<RespValue> send(List<List<Bytes>> commands) {
        List<RespValue> replies = new ArrayList<>();
        try {
            while (replies.size() < commands.size()) {
                replies.addAll(sendSome(commands.subList(replies.size(), commands.size())));
            }
            return replies;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    @Override
    public void close() {
        http.close();
    }

    /** Sends as many of the leading commands as fit into one request. */
    private List<RespValue> sendSome(List<List<Bytes>> commands) throws IOException, InterruptedException {
        List<List<String>> texts = commands.stream()
                .takeWhile(RestSubject::isText)
                .map(command -> command.stream().map(Bytes::toString).toList())
                .toList();
        return switch (texts.size()) {
            case 0 -> post(path(commands.getFirst()), new byte[0], 1);
            case 1 -> post("/", json.writeValueAsBytes(texts.getFirst()), 1);
            default -> post("/pipeline", json.writeValueAsBytes(texts), texts.size());
        };
    }

    private List<RespValue> post(String path, byte[] body, int commands) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token)
                .header("Upstash-Response-Format", "resp2")
                .header("Meridian-Consistency", "linearizable")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        ByteArrayInputStream bytes = new ByteArrayInputStream(response.body());
        RespReader reader = new RespReader(bytes);
        List<RespValue> replies = new ArrayList<>();
        while (bytes.available() > 0) {
            replies.add(reader.read());
        }
        assertThat(replies).as("the replies to %s", path).hasSize(commands);
        boolean fails = commands == 1 && replies.getFirst() instanceof RespValue.Failure;
        assertThat(response.statusCode())
                .as("the status of %s from %s", replies.getFirst(), path)
                .isEqualTo(fails ? 400 : 200);
        return replies;
    }

    private static boolean isText(List<Bytes> command) {
        return command.stream().allMatch(word -> Bytes.of(word.toString()).equals(word));
    }

    private static String path(List<Bytes> command) {
        StringBuilder path = new StringBuilder();
        for (Bytes word : command) {
            path.append('/');
            for (byte b : word.toArray()) {
                if (b > 0 && Character.isLetterOrDigit(b)) {
                    path.append((char) b);
                } else {
                    path.append('%').append(HexFormat.of().toHexDigits(b));
                }
            }
        }
        return path.toString();
    }
}
