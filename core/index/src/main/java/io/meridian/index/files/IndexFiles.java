// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.index.document.DocumentFields;
import io.meridian.index.document.VectorField;
import io.meridian.index.source.DocumentSource;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.ReaderManager;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.store.AlreadyClosedException;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** One Lucene index in a folder. One thread at a time changes it; any may search it. */
public final class IndexFiles {
    /** Stands for the hash of a missing document, so that each scan tries it again. */
    private static final long MISSING_HASH = -1;

    private static final int QUOTED_BYTES = 200;

    private final VerifyingDirectory directory;
    private final IndexingMemory memory;
    private final SharedMerges merges;
    private final IndexWriter writer;
    private final ReaderManager readers;
    private @Nullable Reconciliation scan;
    // What remains of the slice that is being applied.
    private Iterator<DocumentSource.Change> changed = Collections.emptyIterator();
    private Iterator<DocumentSource.Change> scanned = changed;
    private DocumentSource.@Nullable Change next;
    private boolean isNextScanned;
    private boolean endsScan;

    /** The outcome of a {@link #step}. */
    public enum Step {
        MORE,
        DONE,
        /** The node has no memory for the next document at the moment. The step must be repeated later. */
        WAITING,
        /** A document had to be indexed, and the files may not grow. The index must be closed. */
        BLOCKED
    }

    /** The node's threads for merges, and whether its disk has space for one of some bytes. */
    public record MergeThreads(Executor small, Executor large, LongPredicate hasDiskSpace) {}

    /** Opens or creates an index, and verifies the checksums of its files. */
    public IndexFiles(
            Path folder,
            List<VectorField> vectors,
            MergeThreads threads,
            IndexingMemory memory,
            LongSupplier wallMillis)
            throws IOException {
        this.directory = new VerifyingDirectory(folder);
        this.memory = memory;
        this.merges = new SharedMerges(threads, documents -> memory.holdGraph(documents, linksOf(vectors)));
        IndexWriter opened = null;
        try {
            opened = new IndexWriter(
                    directory,
                    config(vectors, threads.hasDiskSpace(), wallMillis).setMergeScheduler(merges));
            this.readers = new ReaderManager(opened);
            this.writer = opened;
        } catch (IOException | RuntimeException failed) {
            merges.abort();
            IOUtils.closeWhileHandlingException(opened, directory);
            throw failed;
        }
    }

    /** A merge builds one field's graph at a time, so the largest counts. */
    private static int linksOf(List<VectorField> vectors) {
        return vectors.stream().mapToInt(VectorField::links).max().orElse(0);
    }

    private IndexWriterConfig config(List<VectorField> vectors, LongPredicate hasDiskSpace, LongSupplier wallMillis) {
        Map<String, KnnVectorsFormat> formats =
                vectors.stream().collect(Collectors.toMap(VectorField::name, GraphsInMerges::new));
        MergePolicy tiered = new TieredMergePolicy();
        int links = linksOf(vectors);
        MergePolicy policy = links == 0
                ? tiered
                : new LinkingMergePolicy(tiered, documents -> memory.hasRoomForGraph(documents, links), wallMillis);
        return new IndexWriterConfig()
                .setCodec(new Lucene104Codec() {
                    @Override
                    public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                        // A merge may still find the field of an earlier embedding model.
                        return formats.getOrDefault(field, GraphsInMerges.FLAT);
                    }
                })
                .setMergePolicy(withinDiskSpace(policy, hasDiskSpace))
                // Opening a segment reads all of it. With a warmer, the merge's thread does that, not the indexer's.
                .setMergedSegmentWarmer(_ -> {})
                .setRAMBufferSizeMB(memory.bufferBytes() / (double) (1 << 20))
                .setMaxFullFlushMergeWaitMillis(0)
                .setCommitOnClose(false);
    }

    /** A merge needs the size of its segments once more. */
    private static MergePolicy withinDiskSpace(MergePolicy policy, LongPredicate hasDiskSpace) {
        return new FilterMergePolicy(policy) {
            @Override
            public @Nullable MergeSpecification findMerges(
                    MergeTrigger trigger, SegmentInfos segments, MergeContext context) throws IOException {
                MergeSpecification wanted = super.findMerges(trigger, segments, context);
                long bytes = 0;
                for (OneMerge merge : wanted == null ? List.<OneMerge>of() : wanted.merges) {
                    for (SegmentCommitInfo segment : merge.segments) {
                        bytes += segment.sizeInBytes();
                    }
                }
                return hasDiskSpace.test(bytes) ? wanted : null;
            }
        };
    }

    /** Starts to apply a slice, which queries do not see before the next {@link #publish}. */
    public void begin(DocumentSource.Slice slice) throws IOException {
        assert next == null && !changed.hasNext() && !scanned.hasNext() : "the previous slice is incomplete";
        if (slice.beginsScan()) {
            IOUtils.close(scan);
            scan = new Reconciliation(DirectoryReader.open(writer));
        }
        changed = slice.changed().iterator();
        scanned = slice.scanned().iterator();
        endsScan = slice.endsScan();
    }

    /** Applies the next document of the slice. */
    public Step step(boolean mayGrow) throws IOException {
        if (next == null && (changed.hasNext() || scanned.hasNext())) {
            isNextScanned = !changed.hasNext();
            next = isNextScanned ? scanned.next() : changed.next();
        }
        if (next != null) {
            Step step = tryApply(next, mayGrow);
            next = step == Step.WAITING ? next : null;
            return step;
        }
        if (endsScan) {
            try (Reconciliation finished = Objects.requireNonNull(scan)) {
                scan = null;
                finished.deleteUnvisited(writer);
            }
        }
        // They would keep the frozen values in memory.
        changed = Collections.emptyIterator();
        scanned = changed;
        return Step.DONE;
    }

    private Step tryApply(DocumentSource.Change change, boolean mayGrow) throws IOException {
        Bytes id = change.id();
        try {
            memory.beginDocument(change.bytes());
            return apply(change, mayGrow);
        } catch (ColdValueException unreadable) {
            ValueVersion value = unreadable.value().orElseThrow(() -> unreadable);
            return isIndexed(id, DocumentFields.VERSION, value.version())
                    ? Step.MORE
                    : putMissing(id, value.unreadable());
        } catch (IndexingMemory.NoRoomException noRoom) {
            if (noRoom.isTemporary) {
                return Step.WAITING;
            }
            var _ = isIndexed(id, DocumentFields.HASH, MISSING_HASH);
            Bytes error = Errors.quoting(
                    "OOM this node cannot index the document '",
                    id.slice(0, Math.min(id.length(), QUOTED_BYTES)),
                    "': " + noRoom.getMessage() + "; shorten or delete it, or give the node more heap");
            return putMissing(id, Reply.Failure.limit(error.toString()));
        } finally {
            memory.endDocument();
        }
    }

    /** Keeps a running scan from deleting a document, and returns whether the scan may skip it for this number. */
    private boolean isIndexed(Bytes id, String column, long number) throws IOException {
        return scan != null && scan.visit(id, column, number) && isNextScanned;
    }

    private Step putMissing(Bytes id, Reply.Failure error) throws IOException {
        put(new Term(DocumentFields.ID, DocumentFields.termOf(id)), id, MISSING_HASH, DocumentFields.missing(error));
        return Step.MORE;
    }

    private Step apply(DocumentSource.Change change, boolean mayGrow) throws IOException {
        Bytes id = change.id();
        Optional<DocumentSource.Version> version = change.reader().get();
        if (version.isEmpty()
                ? isNextScanned
                : isIndexed(id, DocumentFields.HASH, version.get().hash())) {
            return Step.MORE;
        }
        Term term = new Term(DocumentFields.ID, DocumentFields.termOf(id));
        if (version.isEmpty()) {
            // If the scan finds the key again, it must not take the deleted document for its own.
            var _ = isIndexed(id, DocumentFields.HASH, MISSING_HASH);
            writer.deleteDocuments(term);
            return Step.MORE;
        }
        if (!mayGrow) {
            return Step.BLOCKED;
        }
        try {
            Document fields = version.get().fields().get();
            memory.require(fields);
            put(term, id, version.get().hash(), fields);
        } catch (CommandException | IllegalArgumentException refused) {
            // Lucene refuses a document that exceeds its own limits with the latter.
            put(term, id, version.get().hash(), DocumentFields.failed(String.valueOf(refused.getMessage())));
        }
        return Step.MORE;
    }

    private void put(Term term, Bytes id, long hash, Document fields) throws IOException {
        fields.add(new StringField(DocumentFields.ID, term.bytes(), Field.Store.NO));
        DocumentFields.addColumn(fields, DocumentFields.ID, id);
        fields.add(new NumericDocValuesField(DocumentFields.HASH, hash));
        writer.updateDocument(term, fields);
    }

    /** Shows queries all slices so far, and the results of finished merges. */
    public void publish() throws IOException {
        assert scan == null && next == null && !changed.hasNext() : "queries would see a partial state";
        readers.maybeRefreshBlocking();
    }

    /** Starts the merges that have become due with time. */
    public void mergeIfDue() throws IOException {
        writer.maybeMerge();
    }

    /** Frees the write buffer. */
    public void flush() throws IOException {
        writer.flush();
    }

    /** Makes the present state the one that a restart finds. It need not be consistent. */
    public void commit() throws IOException {
        if (writer.hasUncommittedChanges()) {
            writer.commit();
        }
    }

    /** The published state; throws AlreadyClosedException after {@link #close}. Release it with {@code decRef}. */
    public DirectoryReader acquire() throws IOException {
        return readers.acquire();
    }

    /** Whether any thread has read bytes other than those written. The files must then be deleted. */
    public boolean isDamaged() {
        return directory.isDamaged();
    }

    public boolean isMerging() {
        return merges.isMerging();
    }

    /** The size of the files. */
    public long bytes() {
        long bytes = 0;
        try {
            for (String file : directory.listAll()) {
                bytes += lengthOf(file);
            }
        } catch (IOException | AlreadyClosedException _) {
            return 0;
        }
        return bytes;
    }

    private long lengthOf(String file) throws IOException {
        try {
            return directory.fileLength(file);
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /** Discards what is not committed. Running queries continue. */
    public void close() {
        merges.abort();
        IOUtils.closeWhileHandlingException(scan, readers, writer, directory);
    }
}
