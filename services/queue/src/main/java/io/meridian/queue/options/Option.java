// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

/** The request headers with which a message or a schedule is published, as docs/reference/queue-api.md lists them. */
public enum Option {
    METHOD("Upstash-Method", "METHOD", "The delivery's HTTP method; `POST` by default."),
    CONTENT_TYPE("Content-Type", "HEADER Content-Type", "Is passed on to the destination."),
    FORWARD(
            "Upstash-Forward-",
            "HEADER",
            "A header of the delivery. Hop-by-hop headers, `Accept-Encoding` and those that the queue"
                    + " sets itself are not forwarded."),
    HEADER_FORWARD(
            "Upstash-Header-Forward",
            "",
            "`true` forwards all headers but `Cookie`, `Upstash-*` and any that quotes "
                    + "`qstash_token`. `Authorization` is forwarded if the token is in the query, and the "
                    + "header does not repeat it."),
    FOLLOW_REDIRECTS(
            "Upstash-Follow-Redirects",
            "FOLLOWREDIRECTS",
            "`true` follows up to five 307 and 308 to allowed destinations, never from HTTPS to HTTP."
                    + " Another host or port gets no forwarded header but `Content-Type`, `Content-Encoding` "
                    + "and `Upstash-Workflow-*`. Every hop gets the signature, which names the published URL. "
                    + "The default is `queue.follow-redirects`. Only in Meridian, from feature level 4."),
    DELAY("Upstash-Delay", "DELAY", "A duration to wait before the first attempt."),
    NOT_BEFORE(
            "Upstash-Not-Before",
            "NOTBEFORE",
            "The earliest time, in Unix seconds with any fraction. It overrides the delay."),
    TIMEOUT(
            "Upstash-Timeout",
            "TIMEOUT",
            "The duration, or the seconds, that one attempt may take; at most, and by default, "
                    + "`queue.timeout-max`."),
    RETRIES("Upstash-Retries", "RETRIES", "The number of attempts after the first; 3 by default."),
    RETRY_DELAY(
            "Upstash-Retry-Delay",
            "RETRYDELAY",
            "The milliseconds before a retry, at most a day: a number, or an expression such as "
                    + "`pow(2, retried) * 1000`. The default is 12 s, 2.5 min, 30 min, 6 h, and then a day. A "
                    + "response's `Retry-After`, `X-RateLimit-Reset`, `-Reset-Requests` or `-Reset-Tokens` "
                    + "overrides it."),
    DEDUPLICATION_ID("Upstash-Deduplication-Id", "DEDUP", "A later message with this id is not stored."),
    CONTENT_DEDUPLICATION(
            "Upstash-Content-Based-Deduplication",
            "",
            "`true` derives that id from the destination, the body and the forwarded headers."),
    IDEMPOTENCY_KEY(
            "Idempotency-Key",
            "",
            "Deduplicates a message that has no other deduplication option. A repeat must also have "
                    + "the same destination, method, queue, body and position in its batch."),
    DEDUPLICATION_WINDOW(
            "Upstash-Deduplication-Window",
            "DEDUPWINDOW",
            "How long an id is remembered, from `1ms` to `90d`; `10m` by default. Only in Meridian."),
    CALLBACK(
            "Upstash-Callback",
            "CALLBACK",
            "A URL that gets a report of each attempt. It inherits the message's number of retries. "
                    + "This name followed by `-Method`, `-Forward-NAME`, `-Delay`, `-Timeout`, `-Retries`, "
                    + "`-Retry-Delay` or `-Follow-Redirects` sets the callback's own option."),
    FAILURE_CALLBACK(
            "Upstash-Failure-Callback",
            "FAILURECALLBACK",
            "A URL that gets a report if the message becomes a dead letter. It takes the same " + "options."),
    FLOW_CONTROL_KEY(
            "Upstash-Flow-Control-Key",
            "FLOW",
            "The key whose messages share the limits. The command takes the key and then the limits."),
    FLOW_CONTROL_VALUE(
            "Upstash-Flow-Control-Value", "FLOW", "The limits, such as `parallelism=5, rate=10, period=1m`."),
    LABEL("Upstash-Label", "LABEL", "Names to filter by, separated by commas. In the command, repeat the option."),
    REDACT_FIELDS(
            "Upstash-Redact-Fields",
            "REDACT",
            "Hides `body`, `header` or `header[Name]`, listed like labels, from the API's responses. "
                    + "The placeholder has an unsalted SHA-256, so it does not protect a guessable value."),
    CRON("Upstash-Cron", "", "Creates a schedule with this expression instead of a message."),
    SCHEDULE_ID("Upstash-Schedule-Id", "", "The id of that schedule. An existing one is replaced and resumed."),
    QUEUE_NAME("Upstash-Queue-Name", "", "The FIFO queue of that schedule's messages.");

    private final String header;
    private final String keyword;
    private final String description;

    Option(String header, String keyword, String description) {
        this.header = header;
        this.keyword = keyword;
        this.description = description;
    }

    /** The header's name. One that ends with a dash is the start of several names. */
    public String header() {
        return header;
    }

    /** The name of this option for a callback, such as {@code Upstash-Callback-Retries}, or for the message itself. */
    String headerWith(String prefix) {
        return prefix + header.substring(MessageOptions.PREFIX.length());
    }

    /** The option of QUEUE.PUBLISH with the same meaning; empty if there is none. */
    public String keyword() {
        return keyword;
    }

    public String description() {
        return description;
    }
}
