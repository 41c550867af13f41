// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotInboxTest {
    @TempDir
    Path directory;

    /** The sender retries immediately, and would send as much as fits each time. */
    @Test
    void afterASnapshotThatDoesNotFitNoneIsAcceptedForAWhile() throws Exception {
        long free = directory.toFile().getUsableSpace();
        SnapshotInbox inbox = inbox(free / 2, true);

        inbox.requireSpaceFor(7, free / 4);
        assertThat(inbox.isOpen()).isTrue();
        assertThat(inbox.refusedIndex()).isZero();

        assertThatThrownBy(() -> inbox.requireSpaceFor(7, free)).isInstanceOf(IOException.class);
        assertThat(inbox.isOpen()).isFalse();
        assertThat(inbox.refusedIndex()).isEqualTo(7);

        inbox.requireSpaceFor(7, free / 4);
        assertThat(inbox.refusedIndex()).isZero();
    }

    /** As with entries, a learner must not use the space that the node's own groups need. */
    @Test
    void aLearnerLeavesMoreSpaceThanAVoter() throws Exception {
        long free = directory.toFile().getUsableSpace();

        inbox(free / 4, true).requireSpaceFor(7, free / 8 * 5);

        inbox(free / 4, false).requireSpaceFor(7, free / 8 * 3);
        assertThatThrownBy(() -> inbox(free / 4, false).requireSpaceFor(7, free / 8 * 5))
                .isInstanceOf(IOException.class);
    }

    /** Otherwise the leader offers it repeatedly, and no transfer ever succeeds. */
    @Test
    void aSnapshotInterruptedDuringItsInstallationIsReceivedAgain() throws Exception {
        SnapshotInbox inbox = inbox(0, true);
        Description description =
                new Description(SnapshotMeta.getDefaultInstance(), Description.ofFile(4, new CRC32C()));
        PartialSnapshot complete = inbox.partial(description);
        try (FileChannel file = complete.open()) {
            complete.write(file, 0, ByteBuffer.allocate(4));
        }
        assertThat(inbox.partial(description)).isSameAs(complete);

        Files.move(complete.path(), directory.resolve("place"));

        assertThat(inbox.partial(description).arrivedBytes()).isZero();
    }

    private SnapshotInbox inbox(long freeBytesMin, boolean isVoter) throws IOException {
        return new SnapshotInbox(
                directory.resolve("partial"),
                new DiskSpace(directory, freeBytesMin),
                () -> isVoter,
                NodeClock.ofSystem());
    }
}
