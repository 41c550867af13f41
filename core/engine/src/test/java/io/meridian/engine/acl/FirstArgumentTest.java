// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.RedisCli;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules that allow a command with one first argument, such as {@code +select|1}. */
final class FirstArgumentTest {
    private final RedisCli redis = new RedisCli();

    @ParameterizedTest
    @CsvSource({
        "+@all -select +select|1, SELECT 1, true",
        "+@all -select +select|1, SELECT 0, false",
        "+select|1 +select|2, SELECT 1, true",
        "+echo|Word, ECHO wORD, true",
        "+ping|a, PING, false",
        "+select +select|1, SELECT 0, true",
        "+select|1 -select, SELECT 1, false",
        "+select|1 -@connection, SELECT 1, false",
        "+select|1 -@hash, SELECT 1, true",
        "(+select|1), SELECT 1, true",
        "+get|a, GET a, false",
        "+get|a ~a, GET a, true"
    })
    void theLastRuleForACommandWins(String rules, String line, boolean isAllowed) {
        redis.run("ACL SETUSER u " + rules).is(Reply.OK);

        assertThat(redis.reply(Args.of(("ACL DRYRUN u " + line).split(" ")).bytesFrom(0))
                        .equals(Reply.OK))
                .isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({
        "-select|0, Unknown command or category name in ACL",
        "+nosuch|0, Unknown command or category name in ACL",
        "+config|nosuch, Unknown command or category name in ACL",
        "+get|a|b, Unknown command or category name in ACL",
        "+select|, Syntax error",
        "+config|get|maxmemory, Allowing first-arg of a subcommand is not supported"
    })
    void otherRulesWithABarAreRefused(String rule, String reason) {
        redis.run("ACL SETUSER u " + rule)
                .is(new Reply.Failure("ERR Error in ACL SETUSER modifier '" + rule + "': " + reason));
    }

    @Test
    void firstArgumentRulesNeedLevelTwo() {
        Args line = Args.of("ACL", "SETUSER", "u", "+select|1");
        var _ = AllCommands.TABLE.require(line).parser().parse(line);
        assertThat(line.featureLevel()).isEqualTo(FeatureLevels.LEVEL_2);

        // In a database that spans several groups, a user may reach a group that is still at level 1.
        RedisCli released = RedisCli.atLevel(FeatureLevels.BASE);
        released.run("ACL SETUSER u +select|1").is(Reply.OK);
        released.run("ACL DRYRUN u SELECT 1")
                .is(new Reply.Bulk(Bytes.of("User u has no permissions to run the 'select' command")));
    }
}
