// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Publication.Deduplication.Kind;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.RetryDelay;
import io.meridian.engine.queue.model.Target;
import io.meridian.http.Request;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.common.QueueToken;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The headers that say how a message is delivered. Names have any case, an empty value counts as not given, and unknown
 * options are ignored. An invalid option causes {@link QueueError#INVALID}.
 */
public final class MessageOptions {
    static final String PREFIX = "Upstash-";

    /** Enough for a message and both of its callbacks to forward as many headers as they may. */
    private static final int HEADERS_MAX = 4 * ForwardedHeaders.COUNT_MAX;

    private final List<Header> headers;

    private MessageOptions(List<Header> headers) {
        if (headers.size() > HEADERS_MAX) {
            throw QueueError.INVALID.because("a request can have at most " + HEADERS_MAX + " headers and options");
        }
        this.headers = List.copyOf(headers);
    }

    public static MessageOptions of(List<Header> headers) {
        return new MessageOptions(headers);
    }

    /** The headers of a request, and the options in its query that no header overrides. */
    public static MessageOptions of(Request request) {
        List<Header> headers = new ArrayList<>();
        request.headers().forEach(line -> headers.add(new Header(line.getKey(), line.getValue())));
        return of(headers).withDefaults(QueryOptions.of(request.rawQuery()).options());
    }

    /** Throws unless these headers are valid as the default options of a URL group. */
    public static void checkDefaults(QueueCall call, List<Header> defaults) {
        MessageSpec blank = MessageSpec.of(Target.of(""), Bytes.EMPTY);
        var _ = of(ForwardedHeaders.check(defaults)).applyTo(call, blank);
    }

    /** Adds the headers whose names are not given yet. */
    public MessageOptions withDefaults(List<Header> defaults) {
        return defaults.isEmpty() ? this : of(Header.merged(of(defaults).headers, headers));
    }

    /** Replaces a header. */
    public MessageOptions with(String name, String value) {
        return of(Header.merged(headers, List.of(new Header(name, value))));
    }

    /** All headers, including those that are not options. */
    public List<Header> headers() {
        return headers;
    }

    /** The text of a header. */
    public Optional<String> find(String name) {
        return Header.find(headers, name).filter(value -> !value.isEmpty()).map(ForwardedHeaders::textOf);
    }

    /** Reads a boolean option, which is false by default. */
    public boolean isTrue(String name) {
        return Names.booleanOf(name, find(name).orElse("false"));
    }

    /**
     * Applies the options to a message. Whatever they do not mention stays as it is, and redacted fields stay redacted.
     * The request's own Content-Type is not an option.
     */
    public Publication applyTo(QueueCall call, MessageSpec base) {
        Target target = targetOf(PREFIX, base.target());
        MessageSpec spec = base.withTarget(target)
                .withFlowControl(flowControlOf(base.flowControl()))
                .withCallbacks(
                        callbackOf(call, Option.CALLBACK.header(), base.callback(), target),
                        callbackOf(call, Option.FAILURE_CALLBACK.header(), base.failureCallback(), target))
                .withLabels(labelsOr(base.labels()))
                .withRedacted(base.redacted().withFields(list(Option.REDACT_FIELDS.header())));
        return new Publication(
                spec,
                duration(Option.DELAY.header()).orElse(0L),
                find(Option.NOT_BEFORE.header())
                        .map(seconds -> Durations.unixMillisOf(Option.NOT_BEFORE.header(), seconds))
                        .orElse(0L),
                deduplicationOf(spec));
    }

    /** The headers that a new message takes over without a prefix. */
    List<Header> passedOn() {
        boolean passesAll = isTrue(Option.HEADER_FORWARD.header());
        return headers.stream()
                .filter(header -> header.name().equalsIgnoreCase(Option.CONTENT_TYPE.header())
                        || (passesAll && mayPassOn(header)))
                .toList();
    }

    /**
     * A browser adds the cookies of this host, and a proxy may copy the query with its token into a header. The gateway
     * has removed an Authorization header that was meant for this server.
     */
    private static boolean mayPassOn(Header header) {
        return !hasPrefix(header.name(), PREFIX)
                && !header.name().equalsIgnoreCase("Cookie")
                && !header.value().contains(QueueToken.PARAMETER);
    }

    private Target targetOf(String prefix, Target base) {
        String forward = Option.FORWARD.headerWith(prefix);
        List<Header> given = headers.stream()
                .filter(header -> hasPrefix(header.name(), forward))
                .map(header -> new Header(header.name().substring(forward.length()), header.value()))
                .toList();
        String follow = Option.FOLLOW_REDIRECTS.headerWith(prefix);
        List<Header> forwarded = Header.merged(base.headers(), given).stream()
                .filter(header -> !ForwardedHeaders.isTransport(header.name()))
                .toList();
        String timeout = Option.TIMEOUT.headerWith(prefix);
        String retries = Option.RETRIES.headerWith(prefix);
        String delay = Option.RETRY_DELAY.headerWith(prefix);
        Optional<String> retryDelay = find(delay);
        retryDelay.ifPresent(text -> RetryDelay.parse(delay, text));
        return new Target(
                base.url(),
                find(Option.METHOD.headerWith(prefix)).map(Target::methodOf).orElse(base.method()),
                ForwardedHeaders.check(forwarded),
                find(timeout)
                        .map(text -> Durations.millisOrSecondsOf(timeout, text))
                        .orElse(base.timeoutMillis()),
                find(retries).map(text -> Names.countOf(retries, text)).orElse(base.retries()),
                retryDelay.orElse(base.retryDelay()),
                find(follow).map(text -> Names.booleanOf(follow, text)).or(base::followsRedirects));
    }

    /** A new URL starts from the defaults, so that it does not receive the headers that were meant for the old one. */
    private Optional<Callback> callbackOf(QueueCall call, String name, Optional<Callback> base, Target message) {
        return find(name)
                .map(url -> Destinations.require(call, name + " url", url))
                .map(url -> base.filter(old -> old.target().url().equals(url))
                        .orElseGet(() -> new Callback(Target.of(url).withRetries(message.retries(), ""), 0)))
                .or(() -> base)
                .map(callback -> new Callback(
                        targetOf(name + "-", callback.target()),
                        duration(Option.DELAY.headerWith(name + "-")).orElse(callback.delayMillis())));
    }

    private Optional<FlowControl> flowControlOf(Optional<FlowControl> base) {
        Optional<String> key = find(Option.FLOW_CONTROL_KEY.header());
        Optional<String> value = find(Option.FLOW_CONTROL_VALUE.header());
        if (key.isEmpty() && value.isEmpty()) {
            return base;
        }
        if (key.isEmpty() || value.isEmpty()) {
            throw QueueError.INVALID.because(
                    "Upstash-Flow-Control-Key and Upstash-Flow-Control-Value must be given together");
        }
        return Optional.of(FlowControl.parse(key.get(), value.get()));
    }

    private List<String> labelsOr(List<String> base) {
        List<String> given = list(Option.LABEL.header());
        return given.isEmpty() ? base : Names.labels(given);
    }

    private Optional<Publication.Deduplication> deduplicationOf(MessageSpec spec) {
        boolean isByContent = isTrue(Option.CONTENT_DEDUPLICATION.header());
        long windowMillis = deduplicationWindowMillis();
        return find(Option.DEDUPLICATION_ID.header())
                .map(id -> Names.requireId(Option.DEDUPLICATION_ID.header(), id))
                .map(id -> new Publication.Deduplication(id, windowMillis))
                .or(() -> isByContent
                        ? Optional.of(deduplicationBy(Kind.CONTENT, DeduplicationIds.ofContent(spec)))
                        : Optional.empty());
    }

    /** Deduplicates by an id, within the window that the options give. */
    public Publication.Deduplication deduplicationBy(Kind kind, String id) {
        return new Publication.Deduplication(kind, id, deduplicationWindowMillis());
    }

    private long deduplicationWindowMillis() {
        String name = Option.DEDUPLICATION_WINDOW.header();
        return find(name)
                .map(window -> Publication.Deduplication.windowOf(name, window))
                .orElse(Publication.Deduplication.DEFAULT_WINDOW_MILLIS);
    }

    private Optional<Long> duration(String name) {
        return find(name).map(text -> Durations.millisOf(name, text));
    }

    /** The comma-separated elements of all lines with a name. */
    private List<String> list(String name) {
        List<Header> lines = headers.stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .toList();
        return ForwardedHeaders.check(lines).stream()
                .flatMap(header -> Arrays.stream(header.value().split(",", -1)))
                .map(String::trim)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    static boolean hasPrefix(String name, String prefix) {
        return name.regionMatches(true, 0, prefix, 0, prefix.length());
    }
}
