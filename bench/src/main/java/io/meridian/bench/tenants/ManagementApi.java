// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.Target;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.MeridianRegion.Node;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates and deletes databases on the default plan. Thread-safe. */
final class ManagementApi implements AutoCloseable {
    private static final String KEY = "key-of-the-benchmark";

    /** The most databases that a cluster can be configured to hold. */
    static final int DATABASES_MAX = 50_000;

    /** The nodes' setting {@code management}. */
    static final String SETTING = "{token-key: token-key-of-the-tenants-benchmark, accounts: {bench: {key: " + KEY
            + "}}, databases-max: " + DATABASES_MAX + ", per-owner: {databases: " + DATABASES_MAX + "}}";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern ID = Pattern.compile("\"database_id\":\\s*\"([^\"]+)\"");
    private static final Pattern TOKEN = Pattern.compile("\"rest_token\":\\s*\"([^\"]+)\"");

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final AtomicInteger names = new AtomicInteger();

    Tenant create(Node node) throws IOException, InterruptedException {
        String body = "{\"database_name\": \"tenant-%d\", \"primary_region\": \"%s\"}"
                .formatted(names.incrementAndGet(), MeridianRegion.HOME);
        String created = send(request(node, "")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
        return new Tenant(field(ID, created), field(TOKEN, created));
    }

    void delete(Node node, Tenant tenant) throws IOException, InterruptedException {
        var _ = send(request(node, "/" + tenant.id()).DELETE());
    }

    private static HttpRequest.Builder request(Node node, String suffix) {
        return HttpRequest.newBuilder(
                        URI.create("http://" + Target.HOST + ":" + node.consolePort() + "/v2/redis/database" + suffix))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + KEY);
    }

    private String send(HttpRequest.Builder builder) throws IOException, InterruptedException {
        HttpRequest request = builder.build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new IOException(request.method() + " of a database returned status " + response.statusCode() + ": "
                    + response.body().strip());
        }
        return response.body();
    }

    private static String field(Pattern field, String json) throws IOException {
        Matcher found = field.matcher(json);
        if (!found.find()) {
            throw new IOException("the created database has no field that matches " + field);
        }
        return found.group(1);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
