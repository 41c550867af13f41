// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import java.math.BigDecimal;

/** The units of distance in arguments and replies. */
enum DistanceUnit {
    M(1),
    KM(1000),
    FT(0.3048),
    MI(1609.34);

    private static final Reply.Failure UNSUPPORTED =
            new Reply.Failure("ERR unsupported unit provided. please use M, KM, FT, MI");
    private static final int DECIMALS = 4;

    private final double meters;

    DistanceUnit(double meters) {
        this.meters = meters;
    }

    double meters() {
        return meters;
    }

    static DistanceUnit parse(Bytes word) {
        for (DistanceUnit unit : values()) {
            if (word.isWord(unit.name())) {
                return unit;
            }
        }
        throw new CommandException(UNSUPPORTED);
    }

    /** Converts metres to a reply in this unit, with four decimals. */
    Reply reply(double distance) {
        long scaled = (long) Math.rint(distance / meters * 10_000);
        return Reply.Bulk.of(BigDecimal.valueOf(scaled, DECIMALS).toPlainString());
    }
}
