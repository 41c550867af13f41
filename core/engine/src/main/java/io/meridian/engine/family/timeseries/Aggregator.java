// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import java.util.Optional;
import java.util.stream.Stream;

/** A function of the samples in a bucket. The texts are stored. */
enum Aggregator {
    AVG,
    SUM,
    MIN,
    MAX,
    RANGE,
    COUNT,
    COUNTNAN,
    COUNTALL,
    FIRST,
    LAST,
    STD_P,
    STD_S,
    VAR_P,
    VAR_S,
    TWA;

    private final String text = name().replace('_', '.');

    static Optional<Aggregator> named(Bytes word) {
        return Stream.of(values()).filter(one -> word.isWord(one.text)).findFirst();
    }

    static Aggregator parse(Bytes word) {
        return named(word).orElseThrow(() -> Arguments.error("Unknown aggregation type"));
    }

    /** The name in upper case. */
    String text() {
        return text;
    }

    Bytes lowerCase() {
        return Bytes.of(Casing.lower(text));
    }

    /** Whether it can combine several series, whose samples have no order. */
    boolean isReducer() {
        return this != FIRST && this != LAST && this != TWA;
    }

    /** Whether the bucket counts as not empty. */
    boolean hasResult(Summary summary) {
        return summary.count() > 0 || (summary.nanCount() > 0 && (this == COUNTNAN || this == COUNTALL));
    }
}
