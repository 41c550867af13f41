// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replica's current term and vote, in one small checksummed file.
 *
 * <p>JRaft's own file has no checksum: one flipped bit changes the term or the candidate, and the replica votes twice.
 * Once a write has failed for good, nothing more is written until the next start, so no vote is cast either: JRaft
 * continues in a term that was not persisted, and would persist a vote under the wrong term. Called under the lock of
 * JRaft's node.
 */
public class VoteFile implements RaftMetaStorage {
    public static final String NAME = "vote";

    private static final String TERM = "term";
    private static final String CANDIDATE = "candidate";

    private final Path directory;
    private final IdentityFile file;
    private final Consumer<String> whenUnusable;
    private final LongUnaryOperator initialTerm;
    private final DiskWrite recording;
    private @Nullable NodeImpl node;
    private long term;
    private PeerId candidate = PeerId.emptyPeer();
    // True once nothing more is persisted, because JRaft may be in a term that the file lacks.
    private boolean closed;

    /**
     * @param initialTerm maps the persisted term (0 if there is none) to the term in which the replica starts
     * @param whenUnusable receives a message for the operator if the file is rejected
     */
    public VoteFile(Path directory, LongUnaryOperator initialTerm, Consumer<String> whenUnusable, NodeClock clock) {
        this.recording = new DiskWrite(clock);
        this.directory = directory;
        this.file = new IdentityFile(directory, NAME);
        this.initialTerm = initialTerm;
        this.whenUnusable = whenUnusable;
    }

    /** Reads the file; returns false if it is damaged. */
    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        try {
            Files.createDirectories(directory);
            if (file.exists()) {
                term = file.readNumber(TERM);
                String name = file.read().getOrDefault(CANDIDATE, "");
                candidate = PeerId.emptyPeer();
                if (!name.isEmpty() && !candidate.parse(name)) {
                    throw new StoreException("its candidate is '" + name + "'");
                }
            }
            long first = initialTerm.applyAsLong(term);
            if (term < first) {
                term = first;
                candidate = PeerId.emptyPeer();
            }
            return true;
        } catch (IOException | StoreException unusable) {
            whenUnusable.accept("the record of its vote is unusable: " + unusable.getMessage());
            return false;
        }
    }

    /** The term in the file in a directory; 0 if there is no file. */
    public static long termIn(Path directory) throws StoreException {
        IdentityFile file = new IdentityFile(directory, NAME);
        return file.exists() ? file.readNumber(TERM) : 0;
    }

    /** Replaces the file in a directory with one that has a term and no vote. */
    public static void write(Path directory, long term) throws IOException {
        new IdentityFile(Files.createDirectories(directory), NAME)
                .write(Map.of(TERM, Long.toString(term), CANDIDATE, ""));
    }

    /** The write in progress, if any. */
    public DiskWrite recording() {
        return recording;
    }

    @Override
    public void shutdown() {
        closed = true;
    }

    @Override
    public boolean setTerm(long next) {
        return save(next, candidate);
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return save(term, peer);
    }

    @Override
    public PeerId getVotedFor() {
        return candidate;
    }

    @Override
    public boolean setTermAndVotedFor(long next, PeerId peer) {
        return save(next, peer);
    }

    private boolean save(long nextTerm, PeerId nextCandidate) {
        // Kept even if it is not persisted, because JRaft is in this term from now on.
        term = nextTerm;
        candidate = nextCandidate.copy();
        if (closed) {
            return false;
        }
        recording.begin();
        try {
            writeRetrying(Map.of(
                    TERM, Long.toString(nextTerm), CANDIDATE, nextCandidate.isEmpty() ? "" : nextCandidate.toString()));
            return true;
        } catch (IOException | RuntimeException | Error failed) {
            closed = true;
            NodeImpl voter = node;
            if (voter != null) {
                voter.onError(new RaftException(
                        ErrorType.ERROR_TYPE_META,
                        RaftError.EIO,
                        "its vote cannot be recorded: %s%s",
                        failed,
                        FileErrors.RESTART));
            }
            return false;
        } finally {
            recording.end();
        }
    }

    /** Each attempt writes and syncs a whole new file. */
    private void writeRetrying(Map<String, String> values) throws IOException {
        while (true) {
            try {
                file.write(values);
                return;
            } catch (IOException failed) {
                if (!awaitRetry(failed)) {
                    throw failed;
                }
            }
        }
    }

    /** Whether a failed write should be repeated. If so, blocks until it is time for that. */
    protected boolean awaitRetry(IOException failed) {
        return false;
    }
}
