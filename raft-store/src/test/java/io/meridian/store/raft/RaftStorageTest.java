// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.meridian.store.transport.PeerTransport;
import io.meridian.time.NodeClock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftStorageTest {
    private static final PeerId CANDIDATE = PeerTransport.peerId("c");

    @TempDir
    Path directory;

    private RaftMetaStorage open(RaftStorage storage) {
        RaftMetaStorage votes = storage.createRaftMetaStorage(directory.toString(), new RaftOptions());
        assertThat(votes.init(voteOptions())).isTrue();
        return votes;
    }

    private static RaftMetaStorageOptions voteOptions() {
        RaftMetaStorageOptions options = new RaftMetaStorageOptions();
        options.setNode(new NodeImpl("g", PeerTransport.peerId("a")));
        return options;
    }

    @Test
    void aVoteIsPersistedAsItWasCast() {
        RaftMetaStorage votes = open(new RaftStorage(NodeClock.ofSystem()));
        assertThat(votes.getTerm()).isZero();
        assertThat(votes.getVotedFor().isEmpty()).isTrue();

        assertThat(votes.setTermAndVotedFor(5, CANDIDATE)).isTrue();
        assertThat(open(new RaftStorage(NodeClock.ofSystem())).getVotedFor()).isEqualTo(CANDIDATE);
        assertThat(votes.setTermAndVotedFor(6, PeerId.emptyPeer())).isTrue();
        RaftMetaStorage again = open(new RaftStorage(NodeClock.ofSystem()));

        assertThat(again.getTerm()).isEqualTo(6);
        assertThat(again.getVotedFor().isEmpty()).isTrue();
    }

    /** Any flipped bit might change the term or the candidate, and allow a second vote. */
    @Test
    void aVoteWithADamagedBitIsRefused() throws Exception {
        open(new RaftStorage(NodeClock.ofSystem())).setTermAndVotedFor(5, CANDIDATE);
        byte[] complete = Files.readAllBytes(directory.resolve("vote"));
        for (int bit = 0; bit < complete.length * 8; bit++) {
            byte[] damaged = complete.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));

            assertRefused(damaged);
        }
    }

    @Test
    void aTornVoteIsRefused() throws Exception {
        open(new RaftStorage(NodeClock.ofSystem())).setTermAndVotedFor(5, CANDIDATE);
        byte[] complete = Files.readAllBytes(directory.resolve("vote"));
        for (int length = 0; length < complete.length; length++) {
            assertRefused(Arrays.copyOf(complete, length));
        }
    }

    private void assertRefused(byte[] vote) throws Exception {
        Files.write(directory.resolve("vote"), vote);
        RaftStorage storage = new RaftStorage(NodeClock.ofSystem());

        assertThat(storage.createRaftMetaStorage(directory.toString(), new RaftOptions())
                        .init(voteOptions()))
                .as(new String(vote, StandardCharsets.ISO_8859_1))
                .isFalse();
        assertThat(storage.problem()).contains("record of its vote");
        assertThat(Files.readAllBytes(directory.resolve("vote"))).isEqualTo(vote);
    }

    /** JRaft stays in the new term, and asks to persist a vote in it. */
    @Test
    void afterAFailedWriteThereIsNoVoteUntilTheNextStart() throws Exception {
        RaftMetaStorage votes = open(new RaftStorage(NodeClock.ofSystem()));
        votes.setTermAndVotedFor(5, CANDIDATE);
        Path inTheWay = Files.createDirectory(directory.resolve("vote.tmp"));
        assertThat(votes.setTermAndVotedFor(6, PeerId.emptyPeer())).isFalse();
        Files.delete(inTheWay);

        assertThat(votes.setVotedFor(PeerTransport.peerId("d"))).isFalse();
        assertThat(votes.setTermAndVotedFor(7, CANDIDATE)).isFalse();

        RaftMetaStorage again = open(new RaftStorage(NodeClock.ofSystem()));
        assertThat(again.getTerm()).isEqualTo(5);
        assertThat(again.getVotedFor()).isEqualTo(CANDIDATE);
        again.shutdown();
        assertThat(again.setTermAndVotedFor(8, CANDIDATE)).isFalse();
    }

    @Test
    void theTermIsThatOfTheLatestVoteEvenAfterARestart() {
        RaftStorage storage = new RaftStorage(NodeClock.ofSystem());
        assertThat(storage.term()).isZero();
        RaftMetaStorage votes = open(storage);

        votes.setTermAndVotedFor(4, PeerId.emptyPeer());
        assertThat(storage.term()).isEqualTo(4);
        votes.setTermAndVotedFor(5, CANDIDATE);
        assertThat(storage.term()).isEqualTo(5);
        votes.setTerm(6);
        assertThat(storage.term()).isEqualTo(6);

        RaftStorage again = new RaftStorage(NodeClock.ofSystem());
        open(again);
        assertThat(again.term()).isEqualTo(6);
    }
}
