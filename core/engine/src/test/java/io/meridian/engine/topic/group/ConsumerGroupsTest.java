// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.engine.topic.admin.AdminOperations;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.group.CoordinatorOperations.AdmitMembers;
import io.meridian.engine.topic.group.CoordinatorOperations.ClaimGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.Commit;
import io.meridian.engine.topic.group.CoordinatorOperations.ConfirmClaim;
import io.meridian.engine.topic.group.CoordinatorOperations.GroupRecords;
import io.meridian.engine.topic.group.CoordinatorOperations.LoadGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.WriteGroups;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsumerGroupsTest {
    private final TestTopics topics = new TestTopics();
    private final Topic clicks = topics.create("clicks", 2);
    private long fence = topics.run(new ClaimGroups());

    @Test
    void aClaimFencesTheEarlierCoordinator() {
        commit("g", 0, 1, "");
        var _ = topics.run(new ClaimGroups());

        assertThatThrownBy(() -> commit("g", 0, 2, "")).hasMessageContaining("NOT_COORDINATOR");
        assertThatThrownBy(() -> topics.run(new ConfirmClaim(fence))).hasMessageContaining("NOT_COORDINATOR");
        assertThat(offsetsOf("g")).containsExactly(1L);
    }

    @Test
    void aNewLeaderEpochFencesTheCoordinatorAndRemovesTheMembersOnce() {
        store("g", "old", "1", 1);
        commit("g", 0, 1, "");

        var _ = topics.run(new RaiseEpoch());

        assertThatThrownBy(() -> commit("g", 0, 9, "")).hasMessageContaining("NOT_COORDINATOR");
        fence = topics.run(new ClaimGroups());
        store("g", "new", "2", 1);
        fence = topics.run(new ClaimGroups());
        assertThat(topics.run(new LoadGroups(fence, "")).groups())
                .containsExactly(new GroupRecords("g", List.of(new GroupRecord(Bytes.of("new"), Bytes.of("2"), 1))));
        assertThat(offsetsOf("g")).containsExactly(1L);
    }

    @Test
    void theLastRecordOfEachKeyIsLoaded() {
        store("g", "a", "1", 1);
        store("g", "b", "2", 1);
        store("g", "a", "3", 1);
        store("g", "b", "", 0);

        assertThat(topics.run(new LoadGroups(fence, "")).groups())
                .containsExactly(new GroupRecords("g", List.of(new GroupRecord(Bytes.of("a"), Bytes.of("3"), 1))));
    }

    @Test
    void lagIsTheDistanceToThePartitionsEnd() {
        topics.append("clicks", 0, topics.batch("a", "b", "c"));
        commit("g", 0, 1, "");
        commit("g", 1, 99, "");

        assertThat(commit("g", 2, 0, "")).isEqualTo(TopicError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(topics.run(new ReadGroups("")).groups().getFirst().lag()).isEqualTo(2);
    }

    @Test
    void anEmptyGroupExpiresAfterSevenDaysAndOneWithoutOffsetsSooner() {
        commit("g", 0, 1, "");
        var _ = topics.run(new AdmitMembers(fence, List.of("unused")));

        pass(Duration.ofDays(7).minusMinutes(1));
        assertThat(names()).containsExactly("g");
        assertThatThrownBy(() -> topics.run(new ConfirmClaim(fence))).hasMessageContaining("NOT_COORDINATOR");

        pass(Duration.ofHours(2));
        assertThat(names()).isEmpty();
        assertThat(totals().offsetBytes()).isZero();
    }

    @Test
    void aJumpOfTheClockExpiresNothingAtOnce() {
        commit("g", 0, 1, "");

        topics.redis.pass(Duration.ofDays(365).toMillis());
        pass(Duration.ofMinutes(1));

        assertThat(offsetsOf("g")).containsExactly(1L);
    }

    @Test
    void aGroupWithMembersExpiresOnlyAfterItsCoordinatorHasStopped() {
        store("g", "member", "1", 1);
        commit("g", 0, 1, "");
        pass(Duration.ofDays(10));
        for (int week = 0; week < 3; week++) {
            fence = topics.run(new ClaimGroups());
            pass(Duration.ofDays(6));
        }
        assertThat(offsetsOf("g")).containsExactly(1L);

        pass(Duration.ofDays(9));
        assertThat(names()).isEmpty();
        assertThat(totals().recordBytes()).isZero();
    }

    @Test
    void aDeletedTopicsOffsetsAreHiddenAtOnceAndRemovedInSteps() {
        IntStream.range(0, 600).forEach(group -> commit("g" + group, 0, 1, ""));
        var version = topics.run(new ConfirmClaim(fence));
        var _ = topics.run(new AdminOperations.DeleteTopic(Topic.Ref.of("clicks")));
        topics.create("clicks", 2);

        assertThat(offsetsOf("g0")).isEmpty();
        assertThat(topics.run(new ConfirmClaim(fence))).isNotEqualTo(version);
        pass(Duration.ZERO);
        assertThat(totals().offsetBytes()).isPositive();
        pass(Duration.ZERO);
        assertThat(totals().offsetBytes()).isZero();
    }

    @Test
    void atTheLimitOffsetsAdvanceButNoneIsAddedUntilAGroupIsDeleted() {
        String large = "x".repeat((int) CommittedOffsets.BYTES_MAX - 150);
        commit("small", 0, 1, "");
        assertThat(commit("large", 0, 1, large)).isEqualTo(TopicError.NONE);

        assertThat(commit("small", 0, 1L << 40, "")).isEqualTo(TopicError.NONE);
        assertThat(commit("small", 1, 1, "")).isEqualTo(TopicError.POLICY_VIOLATION);
        var _ = topics.run(new WriteGroups(fence, List.of(), List.of(), List.of(), List.of("large")));
        assertThat(commit("small", 1, 1, "")).isEqualTo(TopicError.NONE);
    }

    @Test
    void offsetsTakeOnlyAPartOfTheMemoryThatEvictingKeysWouldFree() {
        topics.redis.precedeWrites(new Section.HiddenLimit(0, 20 << 20));

        assertThat(commit("a", 0, 1, "x".repeat(2_000_000))).isEqualTo(TopicError.NONE);
        assertThat(commit("b", 0, 1, "x".repeat(1_000_000))).isEqualTo(TopicError.POLICY_VIOLATION);
    }

    @Test
    void aFullDatabaseTakesNoNewGroupAndAnOverdrawnOneOnlyAdvancesOffsets() {
        commit("g", 0, 1, "");

        topics.redis.precedeWrites(new Section.Budget(0));
        assertThat(topics.run(new AdmitMembers(fence, List.of("g", "new"))))
                .extracting(Optional::isPresent)
                .containsExactly(false, true);

        topics.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
        fence = topics.run(new ClaimGroups());
        assertThat(commit("g", 0, 2, "")).isEqualTo(TopicError.NONE);
        assertThat(commit("g", 1, 2, "")).isEqualTo(TopicError.POLICY_VIOLATION);
        var _ = topics.run(new WriteGroups(fence, List.of(), List.of(), List.of(), List.of("g")));
        assertThat(names()).isEmpty();
    }

    @Test
    void noGroupIsCreatedBeyondTheLimit() {
        List<String> names = IntStream.rangeClosed(0, ConsumerGroups.GROUPS_MAX)
                .mapToObj(n -> "g" + n)
                .toList();

        var refusals = topics.run(new AdmitMembers(fence, names));

        assertThat(refusals.stream().filter(Optional::isPresent)).containsExactly(refusals.getLast());
        assertThat(topics.run(new AdmitMembers(fence, List.of("g0")))).containsExactly(Optional.empty());
    }

    private TopicError commit(String group, int partition, long offset, String metadata) {
        var _ = topics.run(new AdmitMembers(fence, List.of(group)));
        Commit commit = new Commit(
                group, clicks.name(), partition, new CommittedOffset(offset, -1, metadata), Optional.empty());
        return topics.run(new WriteGroups(fence, List.of(), List.of(commit), List.of(), List.of()))
                .getFirst();
    }

    private void store(String group, String key, String value, int members) {
        GroupRecords records =
                new GroupRecords(group, List.of(new GroupRecord(Bytes.of(key), Bytes.of(value), members)));
        var _ = topics.run(new WriteGroups(fence, List.of(records), List.of(), List.of(), List.of()));
    }

    /** Advances in steps that do not look like a jump of the clock. */
    private void pass(Duration time) {
        long left = time.toMillis();
        do {
            long step = Math.min(left, Duration.ofHours(1).toMillis());
            topics.redis.pass(step);
            var _ = topics.run(new Maintain());
            left -= step;
        } while (left > 0);
    }

    private List<Long> offsetsOf(String group) {
        return topics.run(ReadOffsets.all(group)).stream()
                .map(each -> each.committed().orElseThrow().offset())
                .toList();
    }

    private List<String> names() {
        return topics.run(new ReadGroups("")).groups().stream()
                .map(ReadGroups.Summary::name)
                .toList();
    }

    private GroupTotals totals() {
        return new ConsumerGroups(topics.state()).totals();
    }
}
