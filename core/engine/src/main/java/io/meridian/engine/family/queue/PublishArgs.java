// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DestinationUrl;
import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.RetryDelay;
import io.meridian.engine.queue.model.Target;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the arguments of QUEUE.PUBLISH. Its options mean the same as the HTTP API's headers, and a repeated one
 * replaces the earlier value, except for those that build a list.
 */
final class PublishArgs {
    private static final int UNSET = -1;

    private final String destination;
    private final Bytes body;
    private final List<Header> headers = new ArrayList<>();
    private final List<String> labels = new ArrayList<>();
    private Redacted redacted = Redacted.NONE;
    private String method = "POST";
    private long delayMillis;
    private long notBeforeMillis;
    private long timeoutMillis;
    private int retries = UNSET;
    private String retryDelay = "";
    private Optional<Boolean> followsRedirects = Optional.empty();
    private String deduplicationId = "";
    private long windowMillis = Publication.Deduplication.DEFAULT_WINDOW_MILLIS;
    private String queue = "";
    private Optional<FlowControl> flowControl = Optional.empty();
    private String callback = "";
    private String failureCallback = "";

    /** Throws a syntax error, or {@link QueueError#INVALID}. */
    PublishArgs(Args args) {
        String given = textOf(args.bytesAt(1));
        this.destination = Names.isValid(given) ? given : urlOf("destination url", given);
        this.body = args.bytesAt(2);
        ArgReader options = new ArgReader(args, 3);
        while (options.hasNext()) {
            readOption(options);
        }
        var _ = ForwardedHeaders.check(headers);
        var _ = Names.labels(labels);
    }

    private void readOption(ArgReader options) {
        if (options.take("METHOD")) {
            method = Target.methodOf(next(options));
        } else if (options.take("HEADER")) {
            String name = next(options);
            String value = new String(bounded(options.next()).toArray(), StandardCharsets.ISO_8859_1);
            if (!ForwardedHeaders.isTransport(name)) {
                headers.add(new Header(name, ForwardedHeaders.trim(value)));
            }
        } else if (options.take("DELAY")) {
            delayMillis = Durations.millisOf("DELAY", next(options));
        } else if (options.take("NOTBEFORE")) {
            notBeforeMillis = Durations.unixMillisOf("NOTBEFORE", next(options));
        } else if (options.take("TIMEOUT")) {
            timeoutMillis = Durations.millisOrSecondsOf("TIMEOUT", next(options));
        } else if (options.take("RETRIES")) {
            retries = Names.countOf("RETRIES", next(options));
        } else if (options.take("RETRYDELAY")) {
            retryDelay = next(options);
            var _ = RetryDelay.parse("RETRYDELAY", retryDelay);
        } else if (options.take("FOLLOWREDIRECTS")) {
            options.needs(FeatureLevels.LEVEL_4);
            followsRedirects = Optional.of(Names.booleanOf("FOLLOWREDIRECTS", next(options)));
        } else if (options.take("DEDUP")) {
            deduplicationId = Names.requireId("DEDUP id", next(options));
        } else if (options.take("DEDUPWINDOW")) {
            windowMillis = Publication.Deduplication.windowOf("DEDUPWINDOW", next(options));
        } else if (options.take("QUEUE")) {
            queue = Names.require("queue name", next(options));
        } else if (options.take("FLOW")) {
            flowControl = Optional.of(FlowControl.parse(next(options), next(options)));
        } else if (options.take("CALLBACK")) {
            callback = urlOf("CALLBACK url", next(options));
        } else if (options.take("FAILURECALLBACK")) {
            failureCallback = urlOf("FAILURECALLBACK url", next(options));
        } else if (options.take("LABEL")) {
            labels.add(next(options));
        } else if (options.take("REDACT")) {
            redacted = redacted.withFields(List.of(next(options)));
        } else {
            throw Errors.syntax();
        }
    }

    private static String urlOf(String what, String url) {
        var _ = DestinationUrl.parse(what, url);
        return url;
    }

    private static String next(ArgReader options) {
        return textOf(options.next());
    }

    /** Replacing invalid bytes instead would make different deduplication ids equal. */
    private static String textOf(Bytes argument) {
        return ForwardedHeaders.utf8Of(bounded(argument))
                .orElseThrow(() -> QueueError.INVALID.because("only the body and header values may be binary"));
    }

    private static Bytes bounded(Bytes argument) {
        if (argument.length() > ForwardedHeaders.BYTES_MAX) {
            throw QueueError.INVALID.because(
                    "only the body may be longer than " + ForwardedHeaders.BYTES_MAX + " bytes");
        }
        return argument;
    }

    /** The publication, whose default number of retries never exceeds the database's quota. */
    Publication within(QueueLimits limits) {
        int retryCount = retries == UNSET ? Math.min(Target.DEFAULT_RETRIES, limits.retries()) : retries;
        Target target =
                new Target(destination, method, headers, timeoutMillis, retryCount, retryDelay, followsRedirects);
        MessageSpec spec = MessageSpec.of(target, body)
                .withQueue(queue)
                .withFlowControl(flowControl)
                .withCallbacks(callbackTo(callback, retryCount), callbackTo(failureCallback, retryCount))
                .withLabels(Names.labels(labels))
                .withRedacted(redacted);
        return new Publication(
                spec,
                delayMillis,
                notBeforeMillis,
                deduplicationId.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Publication.Deduplication(deduplicationId, windowMillis)));
    }

    private static Optional<Callback> callbackTo(String url, int retryCount) {
        return url.isEmpty()
                ? Optional.empty()
                : Optional.of(new Callback(Target.of(url).withRetries(retryCount, ""), 0));
    }
}
