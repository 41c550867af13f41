// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.codec.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NIOFSDirectory;
import org.apache.lucene.store.NoLockFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the committed files of an index from another node, so that a new replica need not link its vectors again.
 *
 * <p>The sender keeps no state. If it deletes a file meanwhile, the receiver continues with its next commit. A copy
 * is only a starting point: it is verified and reconciled like any folder.
 */
public final class IndexCopies {
    private static final Logger LOG = LoggerFactory.getLogger(IndexCopies.class);
    private static final Codec<Request> REQUESTS = Codec.of(Request.class);
    private static final Threshold CHUNK_BYTES = new Threshold("index copy chunk bytes", 1 << 20, 4 << 10);
    private static final int ATTEMPTS = 3;

    /**
     * Limit (search): Copy of an index from another node | At least {BYTES_PER_SECOND_MIN} per second, because queries
     * wait for it | The index is built from the keys
     */
    private static final long BYTES_PER_SECOND_MIN = 4L << 20;

    /** The time that a copy may take beyond that. */
    private static final double GRACE_SECONDS = 5;

    private final Path root;
    private final Peers peers;
    private final LongSupplier nanoTime;
    private final BooleanSupplier mayContinue;
    private final long startNanos;
    private long copiedBytes;

    /** The other nodes, which pass each request to {@link #answer}. Calls block for a bounded time. */
    public interface Peers {
        /** The first node that replies with an array; empty if none does. */
        Optional<String> find(Bytes request);

        /** A node's reply; nil if there is none. */
        Reply ask(String node, Bytes request);
    }

    /** @param file empty for the names of the files */
    record Request(String folder, String file, long offset) {}

    /** Prepares one copy. */
    public IndexCopies(Path root, Peers peers, LongSupplier nanoTime, BooleanSupplier mayContinue) {
        this.root = root;
        this.peers = peers;
        this.nanoTime = nanoTime;
        this.mayContinue = mayContinue;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Answers another node's request; nil if this one has nothing that is worth copying. */
    public static Reply answer(Path root, Bytes encoded) {
        Request request = REQUESTS.decode(encoded);
        try {
            Path folder = child(root, request.folder);
            return request.file.isEmpty() ? list(folder) : read(child(folder, request.file), request.offset);
        } catch (IOException _) {
            return Reply.NIL;
        }
    }

    private static Path child(Path folder, String name) throws IOException {
        if (name.isEmpty() || name.startsWith(".") || name.contains("/")) {
            throw new NoSuchFileException(name);
        }
        return folder.resolve(name);
    }

    private static Reply list(Path folder) throws IOException {
        List<String> files = linkedFiles(folder, Long.MIN_VALUE, true);
        return files.isEmpty()
                ? Reply.NIL
                : new Reply.Array(files.stream().<Reply>map(Reply.Bulk::of).toList());
    }

    /**
     * The files of a folder's last commit; none unless it has a graph, because anything else is quickly built.
     *
     * @param sinceMillis there are none either if they may have a document that was deleted before this time
     * @param followsKeys whether the files mark all deleted documents
     */
    public static List<String> linkedFiles(Path folder, long sinceMillis, boolean followsKeys) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Directory directory = new NIOFSDirectory(folder, NoLockFactory.INSTANCE)) {
            SegmentInfos commit = SegmentInfos.readLatestCommit(directory);
            if (commit.asList().stream().noneMatch(LinkingMergePolicy::isLinked)
                    || commit.asList().stream()
                            .filter(segment -> !followsKeys || segment.hasDeletions())
                            .anyMatch(segment -> LinkingMergePolicy.writtenMillis(segment) < sinceMillis)) {
                return List.of();
            }
            // The commit's own file comes last, because it makes the others count.
            return Stream.concat(commit.files(false).stream().sorted(), Stream.of(commit.getSegmentsFileName()))
                    .toList();
        }
    }

    private static Reply read(Path file, long offset) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return new Reply.Bulk(Bytes.of(in.readNBytes(CHUNK_BYTES.get())));
        }
    }

    /** Whether a folder has a commit. */
    public static boolean hasCommit(Path folder) throws IOException {
        try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith(IndexFileNames.SEGMENTS));
        }
    }

    /** Tries to fill an existing folder that has no commit. Lucene deletes the files of an incomplete copy. */
    public void fetch(String folder) throws IOException {
        Bytes listing = REQUESTS.encode(new Request(folder, "", 0));
        Optional<String> node = peers.find(listing);
        Set<String> copied = new HashSet<>();
        for (int attempt = 0; attempt < ATTEMPTS && node.isPresent(); attempt++) {
            if (peers.ask(node.get(), listing) instanceof Reply.Array names
                    && fetch(node.get(), folder, names, copied)) {
                LOG.info("copied the index {} from node {}: {} bytes", folder, node.get(), copiedBytes);
                return;
            }
        }
    }

    private boolean fetch(String node, String folder, Reply.Array names, Set<String> copied) throws IOException {
        for (Reply name : names.items()) {
            String file = ((Reply.Bulk) name).bytes().toString();
            if (!copied.contains(file) && !fetch(node, folder, file)) {
                Files.deleteIfExists(child(child(root, folder), file));
                return false;
            }
            copied.add(file);
        }
        return true;
    }

    private boolean fetch(String node, String folder, String file) throws IOException {
        try (OutputStream out = Files.newOutputStream(child(child(root, folder), file))) {
            for (long offset = 0; mayContinue.getAsBoolean() && isFastEnough(); offset += CHUNK_BYTES.get()) {
                if (!(peers.ask(node, REQUESTS.encode(new Request(folder, file, offset)))
                        instanceof Reply.Bulk(Bytes chunk))) {
                    return false;
                }
                out.write(chunk.array(), chunk.offset(), chunk.length());
                copiedBytes += chunk.length();
                if (chunk.length() < CHUNK_BYTES.get()) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isFastEnough() {
        return ((nanoTime.getAsLong() - startNanos) / 1e9 - GRACE_SECONDS) * BYTES_PER_SECOND_MIN <= copiedBytes;
    }
}
