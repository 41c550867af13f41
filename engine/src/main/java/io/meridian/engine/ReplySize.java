// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;

/** About how much a reply takes, in memory or written out: what every limit on replies is held against. */
public final class ReplySize {
    // The bytes of an item's type, length and line breaks, or in JSON of its quotes and a comma.
    private static final int WIRE_BYTES = 8;

    private ReplySize() {}

    /** About what a reply takes when it is written to a client; once that is more than enough, it stops counting. */
    public static long onWire(Reply reply, long enough) {
        return of(reply, WIRE_BYTES, enough);
    }

    /** The reply, or {@link #tooLarge} in its place when it takes more than allowed {@link #onWire}. */
    public static Reply bounded(Reply reply, long max, boolean wasWrite) {
        return onWire(reply, max) > max ? tooLarge(reply, max, wasWrite) : reply;
    }

    /** The error instead of a reply that takes more than allowed; a write's says that it was applied. */
    public static Reply.Failure tooLarge(Reply reply, long max, boolean wasWrite) {
        String sizes = max + " bytes, Actual: " + onWire(reply, Long.MAX_VALUE) + " bytes";
        return wasWrite
                ? FailureKind.APPLIED.failure("its reply is too large. Limit: " + sizes)
                : FailureKind.REPLY_TOO_LARGE.failure(sizes);
    }

    /**
     * The bytes of a reply's strings, and so many for each item inside of it; once they are more than enough, it stops
     * counting.
     *
     * @param each how many bytes an item takes beside its content
     */
    public static long of(Reply reply, int each, long enough) {
        return switch (reply) {
            case Reply.Text text -> text.bytes().length();
            case Reply.Many many -> of(many.items(), each, enough);
            case Reply.ByProtocol either -> of(List.of(either.resp2(), either.resp3()), each, enough);
            // No limit refuses one of these by itself: an error must get through, and a script's lines are cut.
            case Reply.Status _,
                    Reply.Int _,
                    Reply.Nil _,
                    Reply.NilArray _,
                    Reply.Failure _,
                    Reply.Real _,
                    Reply.Truth _ -> 0;
        };
    }

    private static long of(List<Reply> items, int each, long enough) {
        long bytes = 0;
        for (int i = 0; i < items.size() && bytes <= enough; i++) {
            Reply item = items.get(i);
            bytes += Math.max(each, ofLine(item)) + of(item, each, enough - bytes);
        }
        return bytes;
    }

    /** The length of a status or an error, of which a script may answer many at once; 0 of other replies. */
    private static int ofLine(Reply item) {
        return item instanceof Reply.Failure failure
                ? failure.bytes().length()
                : item instanceof Reply.Status status ? status.text().length() : 0;
    }
}
