// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import static io.meridian.engine.Reply.OK;

import io.meridian.engine.Errors;
import io.meridian.engine.testing.RedisCli;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The string features of Redis 8.4, following its reference pages and source: DIGEST, DELEX, MSETEX, and SET's
 * conditions.
 */
class ConditionalCommandsTest {
    private static final String NO_DIGEST = "ERR must be exactly 16 hexadecimal characters";

    private final RedisCli redis = new RedisCli();

    @BeforeEach
    void aStringAndAList() {
        redis.run("SET k 'Hello world'").is(OK);
        redis.run("RPUSH l a").is(1);
    }

    @Test
    void digestIsTheHashInLowerCase() {
        redis.run("DIGEST k").is("b6acb9d84a38ff74");
        redis.run("SET k ''").is(OK);
        redis.run("DIGEST k").is("2d06800538d394c2");
        redis.run("DIGEST none").isNil();
        redis.run("DIGEST l").failsWithWrongType();
    }

    @Test
    void setComparesTheCurrentValue() {
        redis.run("SET k a IFEQ other").isNil();
        redis.run("SET k a IFEQ 'Hello world'").is(OK);
        redis.run("SET k b IFNE a").isNil();
        redis.run("SET k b ifne other EX 10").is(OK);
        redis.run("TTL k").is(10);
        redis.run("SET k c IFEQ x GET").is("b");
        redis.run("SET k c IFEQ b GET KEEPTTL").is("b");
        redis.run("GET k").is("c");
        redis.run("TTL k").is(10);
    }

    @Test
    void setComparesTheDigest() {
        redis.run("SET k a IFDEQ 0000000000000000").isNil();
        redis.run("SET k a IFDNE B6ACB9D84A38FF74").isNil();
        redis.run("SET k a IFDEQ B6acb9d84a38ff74").is(OK);
        redis.run("SET k b IFDNE b6acb9d84a38ff74").is(OK);
        redis.run("SET k b IFDEQ abc").fails(NO_DIGEST);
        redis.run("SET k b IFDNE zzzzzzzzzzzzzzzz").is(OK);
    }

    @Test
    void onlyNegativeConditionsHoldForAMissingKey() {
        redis.run("SET new a IFEQ ''").isNil();
        redis.run("SET new a IFDEQ abc").isNil();
        redis.run("SET new a IFNE a").is(OK);
        redis.run("SET newer a IFDNE abc GET").isNil();
        redis.run("MGET new newer").isArray("a", "a");
        redis.run("SET l a IFNE a").failsWithWrongType();
        redis.run("SET l a IFEQ a").failsWithWrongType();
    }

    @Test
    void setTakesOneConditionOnly() {
        redis.run("SET k a NX IFEQ a").failsWith(Errors.SYNTAX);
        redis.run("SET k a XX IFNE a").failsWith(Errors.SYNTAX);
        redis.run("SET k a IFEQ a IFNE b").failsWith(Errors.SYNTAX);
        redis.run("SET k a IFEQ").failsWith(Errors.SYNTAX);
        redis.run("GETEX k IFEQ a").failsWith(Errors.SYNTAX);
        redis.run("SET k a IFEQ x IFEQ 'Hello world'").is(OK);
    }

    @Test
    void delexDeletesIfTheConditionHolds() {
        redis.run("DELEX k IFEQ other").is(0);
        redis.run("DELEX k IFNE 'Hello world'").is(0);
        redis.run("DELEX k IFDEQ 0000000000000000").is(0);
        redis.run("DELEX k IFDNE b6acb9d84a38ff74").is(0);
        redis.run("DELEX k IFDEQ b6acb9d84a38ff74").is(1);
        redis.run("EXISTS k").is(0);
        redis.run("DELEX k IFNE a").is(0);
        redis.run("DELEX l").is(1);
        redis.run("DELEX l").is(0);
    }

    @Test
    void delexChecksTheKeyFirst() {
        redis.run("DELEX none FOO a").is(0);
        redis.run("DELEX none IFDEQ abc").is(0);
        redis.run("DELEX l IFEQ a").fails("ERR Key should be of string type if conditions are specified");
        redis.run("DELEX k FOO a").fails("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        redis.run("DELEX k IFDEQ abc").fails(NO_DIGEST);
        redis.run("DELEX k IFEQ").fails("ERR wrong number of arguments for 'delex' command");
        redis.run("DELEX k IFEQ a IFEQ a").fails("ERR wrong number of arguments for 'delex' command");
    }

    @Test
    void msetexSetsAllOrNone() {
        redis.run("MSETEX 2 a 1 k 2 NX").is(0);
        redis.run("MSETEX 2 a 1 k 2 XX").is(0);
        redis.run("EXISTS a").is(0);
        redis.run("MSETEX 2 a 1 k 2 EX 10").is(1);
        redis.run("MGET a k").isArray("1", "2");
        redis.run("TTL k").is(10);
        redis.run("MSETEX 2 a 3 l 4 XX KEEPTTL").is(1);
        redis.run("MGET a l").isArray("3", "4");
        redis.run("TTL a").is(10);
        redis.run("MSETEX 1 a 5").is(1);
        redis.run("TTL a").is(-1);
        redis.run("MSETEX 1 a 5 PXAT 1").is(1);
        redis.run("EXISTS a").is(0);
    }

    @Test
    void msetexValidatesItsArguments() {
        redis.run("MSETEX 0 a 1").fails("ERR invalid numkeys value");
        redis.run("MSETEX x a 1").fails("ERR invalid numkeys value");
        redis.run("MSETEX 4294967297 a 1").fails("ERR invalid numkeys value");
        redis.run("MSETEX 2 a 1").fails("ERR wrong number of key-value pairs");
        redis.run("MSETEX 2147483647 a 1").fails("ERR wrong number of key-value pairs");
        redis.run("MSETEX 1 a 1 GET").failsWith(Errors.SYNTAX);
        redis.run("MSETEX 1 a 1 IFEQ b").failsWith(Errors.SYNTAX);
        redis.run("MSETEX 1 a 1 NX XX").failsWith(Errors.SYNTAX);
        redis.run("MSETEX 1 a 1 KEEPTTL EX 1").failsWith(Errors.SYNTAX);
        redis.run("MSETEX 1 a 1 EX 0").fails("ERR invalid expire time in 'msetex' command");
        redis.run("EXISTS a").is(0);
    }
}
