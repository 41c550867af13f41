// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.HttpException;
import io.meridian.metadata.limit.Quota;
import io.meridian.router.common.RouterErrors;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QueueFailuresTest {
    private static final Instant NOW = Instant.parse("2026-03-01T23:59:00Z");
    private static final Quota QUOTA =
            new Quota(Optional.of(50), Optional.of(9_000L), Optional.empty(), Optional.empty(), Optional.empty());

    private final QueueFailures failures = new QueueFailures(QUOTA, 1_000, NOW.toEpochMilli());

    private HttpException errorOf(Reply.Failure failure) {
        return failures.toHttp(failure, false);
    }

    @Test
    void theQueuesRefusalsHaveTheirStatusAndNoCode() {
        Map.of(
                        QueueError.INVALID,
                        400,
                        QueueError.NOTFOUND,
                        404,
                        QueueError.PRECONDITION,
                        412,
                        QueueError.THROTTLED,
                        429)
                .forEach((refusal, status) -> {
                    HttpException error = errorOf(refusal.because("the reason").reply());
                    assertThat(error.status().code()).isEqualTo(status);
                    assertThat(error).hasMessage("the reason");
                });
    }

    @Test
    void noOtherErrorLooksFinalToTheWorkflowSdk() {
        for (FailureKind kind : FailureKind.values()) {
            assertThat(errorOf(kind.failure("detail")).status().code())
                    .as("%s", kind)
                    .isNotIn(400, 404, 412);
        }
    }

    @Test
    void theStatusTellsAnUnknownOutcomeFromOneThatWasNotApplied() {
        Map<Integer, List<Reply.Failure>> expected = Map.of(
                401, List.of(Errors.TOKEN_ROTATED, RouterErrors.NO_DATABASE, RouterErrors.NO_AUTH),
                413, List.of(Errors.requestTooLarge(1, 2), FailureKind.REPLY_TOO_LARGE.failure("1")),
                429, List.of(Errors.OUT_OF_MEMORY, Errors.TOO_MANY_CLIENTS, RouterErrors.budgetExceeded(10)),
                500, List.of(new Reply.Failure("ERR internal error")),
                503,
                        List.of(
                                FailureKind.CLUSTERDOWN.failure("no leader"),
                                Errors.DATABASE_NOT_OPEN,
                                RouterErrors.takesNoWrites("us/0", "the disk is full"),
                                RouterErrors.belowLevel("us/0", 2, 3, List.of("us-2")),
                                RouterErrors.READ_ABORTED),
                504, List.of(RouterErrors.unknown("us/0"), FailureKind.APPLIED.failure("the reply is lost")));
        expected.forEach((status, replies) -> assertThat(replies).allSatisfy(reply -> {
            assertThat(errorOf(reply).status().code()).isEqualTo(status);
            assertThat(errorOf(reply)).hasMessageContaining(reply.line());
        }));
    }

    @Test
    void aQuotaSaysWhenItResets() {
        String midnight = Long.toString(NOW.getEpochSecond() + 60);
        assertThat(errorOf(QueueError.THROTTLED.because("quota").reply()).headers())
                .containsEntry("ratelimit-limit", "1000")
                .containsEntry("ratelimit-remaining", "0")
                .containsEntry("ratelimit-reset", midnight)
                .containsEntry("retry-after", "60");
        assertThat(errorOf(RouterErrors.dailyLimitExceeded(9_000, 9_000)).headers())
                .containsEntry("ratelimit-limit", "9000")
                .containsEntry("ratelimit-reset", midnight);
        assertThat(errorOf(RouterErrors.TOO_MANY_COMMANDS).headers())
                .containsEntry("burst-ratelimit-limit", "50")
                .containsEntry("burst-ratelimit-reset", Long.toString(NOW.getEpochSecond() + 1))
                .doesNotContainKey("ratelimit-limit");
    }

    @Test
    void anErrorAfterAWriteDoesNotClaimThatNothingWasApplied() {
        assertThat(failures.toHttp(Errors.DATABASE_NOT_OPEN, true))
                .hasMessageEndingWith("(earlier parts of this request were applied)");
    }
}
