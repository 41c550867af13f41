// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Casing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An HTTP URL that the queue can send to. The checks of a destination and the sender use this one parser, so they
 * cannot disagree about the host. It refuses whatever parsers are known to read differently.
 *
 * @param host in lower case; an IPv6 address has no brackets
 * @param requestTarget the path and the query, in ASCII and without the fragment
 */
public record DestinationUrl(boolean isTls, String host, int port, String requestTarget) {
    /** Limit (messages): Message: URLs | {LENGTH_MAX} characters | 400 */
    public static final int LENGTH_MAX = 4_096;

    private static final int HOST_LENGTH_MAX = 253;
    private static final int PORT_MAX = 65_535;
    private static final int IPV6_GROUPS = 8;
    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
    private static final Pattern IPV6_GROUP = Pattern.compile("[0-9a-f]{1,4}");
    private static final Pattern LABEL = Pattern.compile("[a-z0-9_-]{1,63}");
    private static final Pattern NUMERIC_LABEL = Pattern.compile("[0-9]+|0x[0-9a-f]*");
    private static final Pattern PORT = Pattern.compile(":[0-9]{1,5}");

    /** Whether a destination is meant as a URL, valid or not. Otherwise it names a URL group. */
    public static boolean isUrl(String destination) {
        return destination.contains("://");
    }

    public static DestinationUrl parse(String url) {
        return parse("destination url", url);
    }

    /** Parses a URL, or throws {@link QueueError#INVALID}. The error quotes nothing, since a URL may be secret. */
    public static DestinationUrl parse(String what, String url) {
        try {
            return read(url);
        } catch (IllegalArgumentException malformed) {
            throw QueueError.INVALID.because("invalid " + what + ": " + malformed.getMessage());
        }
    }

    private static DestinationUrl read(String url) {
        require(url.length() <= LENGTH_MAX, "it is longer than " + LENGTH_MAX + " characters");
        require(
                url.codePoints().noneMatch(DestinationUrl::isForbidden),
                "it contains a space, a control character or invalid Unicode");
        boolean isTls = startsWith(url, "https://");
        require(isTls || startsWith(url, "http://"), "endpoint has invalid scheme, add http:// or https://");
        int start = url.indexOf("://") + "://".length();
        int end = start;
        while (end < url.length() && "/?#".indexOf(url.charAt(end)) < 0) {
            end++;
        }
        String written = url.substring(start, end);
        require(written.indexOf('@') < 0, "it contains credentials; forward an Authorization header instead");
        require(written.chars().allMatch(c -> c < 0x80), "the host is not ASCII; use its Punycode form");
        String authority = Casing.lower(written);
        boolean isBracketed = authority.startsWith("[");
        int hostEnd = isBracketed ? authority.indexOf(']') + 1 : (authority + ":").indexOf(':');
        require(hostEnd > 0, "it has no valid host");
        String host = isBracketed ? authority.substring(1, hostEnd - 1) : authority.substring(0, hostEnd);
        if (isBracketed) {
            require(isIpv6(host), "the host is not a valid IPv6 address");
        } else if (!IPV4.matcher(host).matches()) {
            checkName(host);
        }
        return new DestinationUrl(
                isTls, host, portOf(authority.substring(hostEnd), isTls), targetOf(url.substring(end)));
    }

    /** {@link String#regionMatches} would also accept letters outside ASCII that fold to these. */
    private static boolean startsWith(String url, String scheme) {
        return url.length() >= scheme.length()
                && Casing.lower(url.substring(0, scheme.length())).equals(scheme);
    }

    private static boolean isForbidden(int codePoint) {
        return codePoint == ' '
                || Character.isISOControl(codePoint)
                || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE);
    }

    private static void checkName(String host) {
        require(host.length() <= HOST_LENGTH_MAX, "the host is longer than " + HOST_LENGTH_MAX + " characters");
        String[] labels = (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).split("\\.", -1);
        require(Arrays.stream(labels).allMatch(LABEL.asMatchPredicate()), "the host is not a valid name");
        // Resolvers read forms such as 127.1, 0177.0.0.1 and 0x7f000001 as addresses, and not all in the same way.
        require(
                !NUMERIC_LABEL.matcher(labels[labels.length - 1]).matches(),
                "an IPv4 address must be four decimal numbers up to 255, without leading zeros");
    }

    /** RFC 4291 §2.2, without a zone. */
    private static boolean isIpv6(String host) {
        int lastPart = host.lastIndexOf(':') + 1;
        String hex = IPV4.matcher(host.substring(lastPart)).matches() ? host.substring(0, lastPart) + "0:0" : host;
        String[] halves = hex.split("::", -1);
        List<String> groups = Arrays.stream(halves)
                .filter(half -> !half.isEmpty())
                .flatMap(half -> Arrays.stream(half.split(":", -1)))
                .toList();
        return groups.stream().allMatch(IPV6_GROUP.asMatchPredicate())
                && (halves.length == 1
                        ? groups.size() == IPV6_GROUPS
                        : halves.length == 2 && groups.size() < IPV6_GROUPS);
    }

    private static int portOf(String afterHost, boolean isTls) {
        if (afterHost.isEmpty()) {
            return defaultPort(isTls);
        }
        int port = PORT.matcher(afterHost).matches() ? Integer.parseInt(afterHost.substring(1)) : 0;
        require(port >= 1 && port <= PORT_MAX, "the port must be a number from 1 to " + PORT_MAX);
        return port;
    }

    private static int defaultPort(boolean isTls) {
        return isTls ? 443 : 80;
    }

    private static String targetOf(String afterAuthority) {
        int fragment = afterAuthority.indexOf('#');
        String sent = fragment < 0 ? afterAuthority : afterAuthority.substring(0, fragment);
        StringBuilder target = new StringBuilder(sent.startsWith("/") ? "" : "/");
        for (byte each : sent.getBytes(StandardCharsets.UTF_8)) {
            if (each >= 0) {
                target.append((char) each);
            } else {
                target.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        return target.toString();
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Whether the host is an IP address, so that there is no name to resolve. */
    public boolean isAddress() {
        return host.contains(":") || IPV4.matcher(host).matches();
    }

    /** The value of the Host header. */
    public String hostHeader() {
        return (host.contains(":") ? "[" + host + "]" : host) + (port == defaultPort(isTls) ? "" : ":" + port);
    }
}
