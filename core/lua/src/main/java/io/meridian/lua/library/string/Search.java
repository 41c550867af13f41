// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.string;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.LiveMemory;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.Results;
import org.jspecify.annotations.Nullable;

/** {@code string.find}, {@code match} and {@code gmatch}. */
final class Search {
    /** The number of bytes compared between two budget checks. */
    private static final int BYTES_BETWEEN_CHECKS = 1 << 14;

    private Search() {}

    /**
     * @param withPositions whether to return the match's positions, as {@code find} does, in addition to its
     *     captures
     */
    static @Nullable Object find(Call call, boolean withPositions) {
        LuaString subject = call.string(1);
        LuaString pattern = call.string(2);
        long start = Math.max(StringLibrary.position(call.integer(3, 1), subject.length()) - 1, 0);
        int from = (int) Math.min(start, subject.length());
        if (withPositions && (Lua.isTrue(call.value(4)) || !PatternMatcher.isSpecial(pattern))) {
            int at = indexOf(call, subject.bytes(), pattern.bytes(), from);
            return at < 0 ? null : Results.of((double) (at + 1), (double) (at + pattern.length()));
        }
        PatternMatcher matcher = new PatternMatcher(call, subject, pattern, true);
        for (int at = from; at <= subject.length(); at++) {
            int end = matcher.match(at);
            if (end != PatternMatcher.NO_MATCH) {
                matcher.chargeWork();
                return withPositions ? positionsAndCaptures(matcher, at, end) : values(matcher, at, end);
            }
            if (matcher.isAnchored()) {
                break;
            }
        }
        matcher.chargeWork();
        return null;
    }

    /** An iterator over all matches. */
    static HostFunction all(Call call) {
        return new Matches(call.string(1), call.string(2));
    }

    private static Object values(PatternMatcher matcher, int from, int to) {
        int count = matcher.values();
        if (count == 1) {
            return matcher.capture(0, from, to);
        }
        @Nullable Object[] values = new Object[count];
        matcher.copyCaptures(values, 0, count, from, to);
        return Results.of(values);
    }

    private static Results positionsAndCaptures(PatternMatcher matcher, int from, int to) {
        @Nullable Object[] values = new Object[2 + matcher.captures()];
        values[0] = (double) (from + 1);
        values[1] = (double) to;
        matcher.copyCaptures(values, 2, matcher.captures(), from, to);
        return Results.of(values);
    }

    /** The index of the first occurrence, or -1. Repeated near-matches are charged for. */
    private static int indexOf(Call call, byte[] subject, byte[] needle, int from) {
        if (needle.length == 0) {
            return from;
        }
        int last = subject.length - needle.length;
        long compared = 0;
        for (int at = from; at <= last; at++) {
            int same = 0;
            while (same < needle.length && subject[at + same] == needle[same]) {
                same++;
                if (++compared == BYTES_BETWEEN_CHECKS) {
                    call.spend(compared / Long.BYTES);
                    compared = 0;
                }
            }
            if (same == needle.length) {
                call.spend((at - from + compared) / Long.BYTES);
                return at;
            }
        }
        call.spend((Math.max(last - from, 0) + compared) / Long.BYTES);
        return -1;
    }

    private static final class Matches extends HostFunction {
        private final LuaString subject;
        private final LuaString pattern;
        private int at;

        Matches(LuaString subject, LuaString pattern) {
            this.subject = subject;
            this.pattern = pattern;
        }

        @Override
        protected void trace(LiveMemory live) {
            live.mark(subject);
            live.mark(pattern);
        }

        @Override
        protected boolean isLibraryFunction() {
            return false;
        }

        @Override
        protected @Nullable Object call(Call call) {
            PatternMatcher matcher = new PatternMatcher(call, subject, pattern, false);
            while (at <= subject.length()) {
                int from = at++;
                int end = matcher.match(from);
                if (end != PatternMatcher.NO_MATCH) {
                    at = end == from ? end + 1 : end;
                    matcher.chargeWork();
                    return values(matcher, from, end);
                }
            }
            matcher.chargeWork();
            return Results.NONE;
        }
    }
}
