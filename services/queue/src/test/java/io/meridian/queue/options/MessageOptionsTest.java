// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.queue.model.Target;
import io.meridian.http.Request;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.json.MessageJson;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageOptionsTest {
    private static final String URL = "https://example.com/hook";
    private static final String FORBIDDEN = "https://forbidden.example/";

    private final TestQueue queue = new TestQueue();

    /** A call that sends nothing, for a database that may not send to {@link #FORBIDDEN}. */
    private final QueueCall call = new QueueCall() {
        @Override
        public Request request() {
            throw new UnsupportedOperationException("the options are given directly");
        }

        @Override
        public <R> R run(QueueOperation<R> operation) {
            return queue.run(operation);
        }

        @Override
        public boolean mayWrite() {
            return true;
        }

        @Override
        public NodeClock clock() {
            return NodeClock.ofSystem();
        }

        @Override
        public QueueLimits limits() {
            return queue.limits;
        }

        @Override
        public String callerIp() {
            return "192.0.2.1";
        }

        @Override
        public Optional<String> refusalOf(String url) {
            return url.equals(FORBIDDEN) ? Optional.of("it is not allowed") : Optional.empty();
        }

        @Override
        public SigningKeys initialSigningKeys() {
            return QueuePolicy.DEFAULT.initialKeys();
        }

        @Override
        public long nowMillis() {
            return queue.redis.nowMillis();
        }

        @Override
        public void releaseResults() {}

        @Override
        public void noteProgress(String progress) {}
    };

    private static MessageOptions options(String... lines) {
        return MessageOptions.of(Stream.of(lines)
                .map(line -> line.split(": ", 2))
                .map(parts -> new Header(parts[0], parts[1]))
                .toList());
    }

    private Publication publication(String destination, String... lines) {
        return new PublishRequest(destination, "", options(lines), Bytes.of("job")).toPublication(call);
    }

    @Test
    void everyUrlIsCheckedAgainstTheDestinationRules() {
        assertThatThrownBy(() -> publication(FORBIDDEN))
                .hasMessage("INVALID invalid destination url: it is not allowed");
        for (String name : List.of("Upstash-Callback", "Upstash-Failure-Callback")) {
            assertThatThrownBy(() -> publication(URL, name + ": " + FORBIDDEN))
                    .hasMessage("INVALID invalid " + name + " url: it is not allowed");
        }
    }

    @Test
    void followRedirectsIsAnOptionOfEachTargetAndNoHeader() {
        MessageSpec spec = publication(
                        URL,
                        "Upstash-Follow-Redirects: TRUE",
                        "Upstash-Callback: " + URL,
                        "Upstash-Callback-Follow-Redirects: false")
                .spec();

        assertThat(spec.target()).isEqualTo(Target.of(URL).withFollowsRedirects(Optional.of(true)));
        assertThat(spec.callback().orElseThrow().target().followsRedirects()).contains(false);
        assertThat(options("Upstash-Retries: 1")
                        .applyTo(call, spec)
                        .spec()
                        .target()
                        .followsRedirects())
                .contains(true);
    }

    @Test
    void overridesKeepWhatTheyDoNotMention() {
        MessageSpec stored = publication(
                        URL,
                        "Content-Type: text/csv",
                        "Upstash-Forward-A: 1",
                        "Upstash-Method: put",
                        "Upstash-Label: x, y",
                        "Upstash-Redact-Fields: body",
                        "Upstash-Flow-Control-Key: key",
                        "Upstash-Flow-Control-Value: rate=1",
                        "Upstash-Callback: " + URL,
                        "Upstash-Callback-Forward-Authorization: secret")
                .spec();

        assertThat(options("Content-Type: application/json").applyTo(call, stored))
                .isEqualTo(Publication.of(stored));

        MessageSpec changed = options(
                        "upstash-forward-a: 2",
                        "upstash-retries: 0",
                        "Upstash-Redact-Fields: header",
                        "Upstash-Callback: https://example.org/")
                .applyTo(call, stored)
                .spec();
        assertThat(changed.target())
                .isEqualTo(new Target(
                        URL, "PUT", List.of(new Header("Content-Type", "text/csv"), new Header("a", "2")), 0, 0, ""));
        assertThat(changed.redacted()).isEqualTo(Redacted.ALL);
        assertThat(changed.callback())
                .as("a new callback does not get the old one's headers")
                .contains(new Callback(Target.of("https://example.org/").withRetries(0, ""), 0));
    }

    @Test
    void callbackHasItsOwnOptionsAndTheMessagesRetries() {
        MessageSpec spec = publication(
                        URL,
                        "Upstash-Retries: 5",
                        "Upstash-Timeout: 30",
                        "Upstash-Forward-Content-Length: 7",
                        "Upstash-Callback: " + URL,
                        "Upstash-Callback-Delay: 1.5s",
                        "Upstash-Callback-Retry-Delay: 10",
                        "Upstash-Callback-Workflow-Init: false")
                .spec();

        assertThat(spec.target()).isEqualTo(new Target(URL, "POST", List.of(), 30_000, 5, ""));
        assertThat(spec.callback()).contains(new Callback(Target.of(URL).withRetries(5, "10"), 1_500));
    }

    @Test
    void contentIdIgnoresTheOrderAndCaseOfHeaderNames() {
        String byContent = "Upstash-Content-Based-Deduplication: True";

        assertThat(publication(URL, byContent, "Upstash-Forward-A: 1", "Upstash-Forward-B: 2")
                        .deduplication())
                .isEqualTo(publication(URL, "upstash-forward-b: 2", "upstash-forward-a: 1", byContent)
                        .deduplication())
                .isNotEqualTo(publication(URL, byContent, "Upstash-Forward-A: 2", "Upstash-Forward-B: 1")
                        .deduplication());
    }

    @Test
    void redactedHeaderIsHiddenInCallbacksToo() {
        MessageSpec spec = publication(
                        URL,
                        "Upstash-Redact-Fields: headers[key]",
                        "Upstash-Forward-Key: secret",
                        "Upstash-Failure-Callback: " + URL,
                        "Upstash-Failure-Callback-Forward-Key: secret")
                .spec();

        assertThat(MessageJson.of(new Message(1, 1, 1, 1, 0, spec)).toString())
                .contains("\"body\":\"job\"", "\"failureCallbackHeader\":{\"Key\":[\"REDACTED:2bb80d537b1da3e3")
                .doesNotContain("secret");
    }
}
