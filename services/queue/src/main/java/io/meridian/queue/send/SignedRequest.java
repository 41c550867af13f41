// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.queue.model.Target;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.destination.Destination;
import java.util.ArrayList;
import java.util.List;

/**
 * A delivery as it goes on the wire.
 *
 * @param head the request line, the headers and the empty line
 * @param isHead whether the method is HEAD, whose response has no body
 */
record SignedRequest(Bytes head, Bytes body, boolean isHead) {
    private static final Header USER_AGENT = new Header("User-Agent", "Upstash-QStash");

    /** A message that cannot be written as HTTP. Publishing refuses those, so this is a second line of defense. */
    static final class MalformedException extends RuntimeException {
        MalformedException(String message) {
            super(message);
        }
    }

    static SignedRequest of(
            Delivery delivery,
            List<Header> forwarded,
            Destination destination,
            SigningKeys keys,
            QueuePolicy policy,
            Signer signer,
            long nowMillis) {
        Target target = delivery.message().spec().target();
        Bytes body = delivery.body().get();
        String id = delivery.message().id();
        long nowSeconds = nowMillis / 1_000;
        // A restored database uses its claims' tokens again, but at another time.
        String tokenId = id + "_" + delivery.claim().token() + "_" + nowMillis;

        List<Header> headers = new ArrayList<>();
        headers.add(USER_AGENT);
        headers.add(new Header("Upstash-Message-Id", id));
        headers.add(new Header("Upstash-Retried", Integer.toString(delivery.retried())));
        headers.add(
                new Header("Upstash-Signature", signer.jwt(keys.current(), target.url(), tokenId, nowSeconds, body)));
        Origin origin = delivery.message().spec().origin();
        addIfSet(headers, "Upstash-Caller-Ip", origin.callerIp());
        addIfSet(headers, "Upstash-Topic-Name", origin.group());
        addIfSet(headers, "Upstash-Schedule-Id", origin.schedule());
        if (origin.tickMillis() > 0) {
            headers.add(new Header("Upstash-Schedule-Time", Long.toString(origin.tickMillis())));
        }
        if (policy.signsStandardWebhooks()) {
            headers.add(new Header("Webhook-Id", id));
            headers.add(new Header("Webhook-Timestamp", Long.toString(nowSeconds)));
            headers.add(new Header("Webhook-Signature", signer.webhookSignatures(keys, id, nowSeconds, body)));
        }
        addUnlessPresent(headers, delivery.ownHeaders());
        addUnlessPresent(headers, forwarded);
        return new SignedRequest(
                head(target.method(), destination, headers, body.length()),
                body,
                target.method().equals("HEAD"));
    }

    private static void addIfSet(List<Header> headers, String name, String value) {
        if (!value.isEmpty()) {
            headers.add(new Header(name, value));
        }
    }

    /** Adds the headers whose names the list did not have before. A name may repeat among the added ones. */
    private static void addUnlessPresent(List<Header> headers, List<Header> more) {
        int earlier = headers.size();
        for (Header header : more) {
            // Responses are not decompressed, so none may be asked for in compressed form.
            boolean isDropped =
                    ForwardedHeaders.isTransport(header.name()) || header.name().equalsIgnoreCase("Accept-Encoding");
            for (int i = 0; i < earlier && !isDropped; i++) {
                isDropped = headers.get(i).name().equalsIgnoreCase(header.name());
            }
            if (!isDropped) {
                headers.add(header);
            }
        }
    }

    private static Bytes head(String method, Destination destination, List<Header> headers, int bodyBytes) {
        StringBuilder head = new StringBuilder(1_024).append(token(method)).append(' ');
        head.append(destination.url().requestTarget());
        head.append(" HTTP/1.1\r\nHost: ").append(destination.authority()).append("\r\n");
        // RFC 9110, section 8.6: no length where the method expects no content and there is none.
        if (bodyBytes > 0 || !(method.equals("GET") || method.equals("HEAD") || method.equals("DELETE"))) {
            head.append("Content-Length: ").append(bodyBytes).append("\r\n");
        }
        for (Header header : headers) {
            head.append(token(header.name())).append(": ").append(value(header)).append("\r\n");
        }
        return Bytes.of(head.append("\r\n").toString().getBytes(ISO_8859_1));
    }

    private static String token(String text) {
        if (!ForwardedHeaders.isValidName(text)) {
            throw new MalformedException("the method or the name of a header has a character that HTTP does not allow");
        }
        return text;
    }

    private static String value(Header header) {
        String value = header.value();
        boolean isLatin1 = true;
        for (int i = 0; i < value.length(); i++) {
            char each = value.charAt(i);
            if ((each < ' ' && each != '\t') || each == 0x7f) {
                throw new MalformedException("the header " + header.name() + " has a control character");
            }
            isLatin1 &= each <= 0xff;
        }
        return isLatin1 ? value : ForwardedHeaders.valueOf(value);
    }
}
