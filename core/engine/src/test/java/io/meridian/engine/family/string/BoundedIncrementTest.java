// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import static io.meridian.engine.Reply.OK;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** INCREX, following the Redis 8.8 reference page. */
class BoundedIncrementTest {
    private final RedisCli redis = new RedisCli();

    @Test
    void incrementsByOneByDefault() {
        redis.run("INCREX n").isArray(1, 1);
        redis.run("INCREX n BYINT 5").isArray(6, 5);
        redis.run("INCREX n byint -10").isArray(-4, -10);
        redis.run("GET n").is("-4");
    }

    @Test
    void addsFloatsLikeIncrbyfloat() {
        redis.run("SET n 1.5").is(OK);
        redis.run("INCREX n BYFLOAT 0.25").isArray(decimal("1.75"), decimal("0.25"));
        redis.run("SET n 0.1").is(OK);
        redis.run("INCREX n BYFLOAT 0.2").isArray(decimal("0.3"), decimal("0.2"));
        redis.run("GET n").is("0.3");
        redis.run("INCREX n").failsWith(Errors.NOT_AN_INTEGER);
    }

    private static Reply decimal(String digits) {
        return new Reply.Decimal(Bytes.of(digits));
    }

    @Test
    void outOfBoundsIncrementIsNotApplied() {
        redis.run("SET n 99 EX 50").is(OK);
        redis.run("INCREX n BYINT 5 UBOUND 100 EX 10").isArray(99, 0);
        redis.run("TTL n").is(50);
        redis.run("INCREX n BYINT 1 UBOUND 100 EX 10").isArray(100, 1);
        redis.run("TTL n").is(10);
        redis.run("INCREX new LBOUND 5").isArray(0, 0);
        redis.run("INCREX new BYFLOAT 1 UBOUND 0.5").isArray(decimal("0"), decimal("0"));
        redis.run("EXISTS new").is(0);
        redis.run("SET n 9223372036854775800").is(OK);
        redis.run("INCREX n BYINT 10").isArray(9223372036854775800L, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "99, BYINT 5 UBOUND 100, 100, 1",
        "99, BYINT -5 LBOUND 97, 97, -2",
        "5, BYINT 9223372036854775807 UBOUND 10, 10, 5",
        "9223372036854775800, BYINT 10, 9223372036854775807, 7",
        "-9223372036854775800, BYINT -10, -9223372036854775808, -8",
        "200, BYINT 1 UBOUND 100, 100, -100",
        "0, LBOUND -9223372036854775808 UBOUND -9223372036854775807, -9223372036854775807, -9223372036854775807"
    })
    void saturateStopsAtTheBound(String old, String options, long kept, long difference) {
        redis.run("SET n " + old).is(OK);
        redis.run("INCREX n SATURATE " + options).isArray(kept, difference);
        redis.run("GET n").is(Long.toString(kept));
    }

    @Test
    void unrepresentableDifferenceIsRejected() {
        redis.run("SET n -9223372036854775808").is(OK);
        redis.run("INCREX n LBOUND 9223372036854775807 SATURATE").fails("ERR applied increment would overflow");
        redis.run("SET n 0").is(OK);
        redis.run("INCREX n BYFLOAT -1 LBOUND inf UBOUND inf SATURATE")
                .fails("ERR applied increment would be Infinity");
        redis.run("GET n").is("0");
        redis.run("INCREX n BYFLOAT 100 UBOUND 42.5 SATURATE").isArray(decimal("42.5"), decimal("42.5"));
        redis.run("INCREX n BYFLOAT -100 LBOUND -5.5 SATURATE").isArray(decimal("-5.5"), decimal("-48"));
    }

    @Test
    void expiryOptionsAreApplied() {
        redis.run("INCREX n EX 100 ENX").isArray(1, 1);
        redis.pass(1000);
        redis.run("INCREX n EX 100 ENX").isArray(2, 1);
        redis.run("TTL n").is(99);
        redis.run("INCREX n").isArray(3, 1);
        redis.run("TTL n").is(99);
        redis.run("INCREX n PERSIST").isArray(4, 1);
        redis.run("TTL n").is(-1);
        redis.run("INCREX n EXAT 1").isArray(5, 1);
        redis.run("EXISTS n").is(0);
    }

    @ParameterizedTest
    @CsvSource({
        "FOO, syntax error",
        "BYINT, syntax error",
        "BYINT 1 BYINT 1, syntax error",
        "BYINT 1 BYFLOAT 1, syntax error",
        "LBOUND 1 LBOUND 1, syntax error",
        "SATURATE SATURATE, syntax error",
        "ENX ENX EX 1, syntax error",
        "EX 1 EX 1, syntax error",
        "EX 1 PX 1, syntax error",
        "EX 1 PERSIST, syntax error",
        "PERSIST EX 1, syntax error",
        "ENX PERSIST, syntax error",
        "PERSIST ENX, syntax error",
        "BYINT 1.5 FOO, Increment is not an integer or out of range",
        "BYFLOAT x, Increment is not a valid float",
        "BYFLOAT inf, BYFLOAT increment cannot be Infinity",
        "LBOUND 1.5, LBOUND is not an integer or out of range",
        "BYFLOAT 1 UBOUND x, UBOUND is not a valid float",
        "LBOUND 2 UBOUND 1 ENX, LBOUND can't be greater than UBOUND",
        "BYFLOAT 1 UBOUND -inf, LBOUND can't be greater than UBOUND",
        "ENX, ENX flag requires an expiration",
        "EX 0, invalid expire time in 'increx' command",
        "EX x, value is not an integer or out of range"
    })
    void invalidOptionsAreRejected(String options, String error) {
        redis.run("INCREX n " + options).fails("ERR " + error);
        redis.run("EXISTS n").is(0);
    }

    @Test
    void nonNumericValueIsRejected() {
        redis.run("RPUSH l a").is(1);
        redis.run("INCREX l").failsWithWrongType();
        redis.run("SET s abc").is(OK);
        redis.run("INCREX s").failsWith(Errors.NOT_AN_INTEGER);
        redis.run("INCREX s BYFLOAT 1").failsWith(Errors.NOT_A_FLOAT);
        redis.run("SET s inf").is(OK);
        redis.run("INCREX s BYFLOAT 1").fails("ERR value cannot be Infinity");
    }
}
