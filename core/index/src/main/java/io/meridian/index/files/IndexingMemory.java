// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.index.document.DocumentBudget;
import java.util.concurrent.Semaphore;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.BytesRef;

/**
 * What one database's indexing takes of the node's budget: write buffers, large documents and the graphs of merges.
 * Indexing must not fail, so buffers and graphs are sized to the budget, and a large document waits for room.
 *
 * @param largeDocuments the node's one permit to index a document that needs more than a write buffer
 */
public record IndexingMemory(NodeBudget budget, Semaphore largeDocuments, int database) {
    /**
     * Limit (search): Write buffer of an index | 1/{BUFFER_DIVISOR} of the node's budget for requests, up to
     * {BUFFER_BYTES_MAX}, only while it is being indexed | It is flushed
     */
    private static final long BUFFER_BYTES_MAX = 32L << 20;

    private static final int BUFFER_DIVISOR = 16;
    private static final long BUFFER_BYTES_MIN = 1L << 20;

    /** The buffer for a byte of text in which every word is short and new. */
    private static final int TEXT_FACTOR = 12;

    /** The buffer for as many different words as a document may have. */
    private static final long WORDS_BYTES = 100L * DocumentBudget.WORDS_MAX;

    /** A value is loaded or encoded in a buffer that grows, and then copied to the write buffer. */
    private static final int VALUE_COPIES = 3;

    /** A large document waits until this part of the budget is free. Lasting uses always leave more. */
    private static final int LARGE_ROOM_DIVISOR = 4;

    private static final int FIELD_BYTES = 128;

    /** A node of a graph that is being built, without its links. */
    private static final int NODE_BYTES = 200;

    /** A link, with its score. The lowest level has twice as many as the field says. */
    private static final int LINK_BYTES = 8;

    /** Memory that is counted until it is closed. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    long bufferBytes() {
        return Math.clamp(budget.bytesMax() / BUFFER_DIVISOR, BUFFER_BYTES_MIN, BUFFER_BYTES_MAX);
    }

    /** Counts a write buffer. */
    public Hold holdBuffer() {
        return hold(bufferBytes());
    }

    /** Starts to count one document, which the caller must close. */
    DocumentHold holdDocument() {
        return new DocumentHold();
    }

    /** Counts a document once it needs more than a write buffer, after waiting until no other thread indexes one. */
    final class DocumentHold implements Hold {
        private long heldBytes;

        /** Returns false if the node has no room to read a value of this size at the moment. */
        boolean tryRead(long valueBytes) {
            return tryGrowTo(VALUE_COPIES * valueBytes);
        }

        /** Returns false if the node has no room to index these fields at the moment. */
        boolean tryIndex(Document document) {
            return tryGrowTo(bytesOf(document));
        }

        private boolean tryGrowTo(long bytes) {
            if (bytes <= bufferBytes()) {
                return true;
            }
            if (heldBytes == 0) {
                largeDocuments.acquireUninterruptibly();
                if (budget.bytesMax() - budget.used() < budget.bytesMax() / LARGE_ROOM_DIVISOR) {
                    largeDocuments.release();
                    return false;
                }
            }
            // The estimate is for the worst text, and must not make the node refuse all queries.
            long counted = Math.max(heldBytes, Math.clamp(budget.databaseBytesMax(), 1, bytes));
            budget.acquire(Use.INDEXING, database, counted - heldBytes);
            heldBytes = counted;
            return true;
        }

        @Override
        public void close() {
            if (heldBytes > 0) {
                budget.release(Use.INDEXING, database, heldBytes);
                largeDocuments.release();
            }
        }
    }

    /** The length of a text field is unknown before it is indexed, but at most that of the document's content. */
    private static long bytesOf(Document document) {
        long bytes = 0;
        long contentBytes = 0;
        long texts = 0;
        for (IndexableField field : document) {
            BytesRef value = field.binaryValue();
            int length = value == null ? 0 : value.length;
            bytes += FIELD_BYTES + length;
            contentBytes = Math.max(contentBytes, length);
            texts += field instanceof Field text && text.tokenStreamValue() != null ? 1 : 0;
        }
        return bytes + Math.min(TEXT_FACTOR * texts * contentBytes, WORDS_BYTES);
    }

    /** Counts the graph that a merge builds. */
    Hold holdGraph(int documents, int links) {
        return hold(graphBytes(documents, links));
    }

    /** Whether a graph would leave the database as much again for its queries. */
    boolean hasRoomForGraph(int documents, int links) {
        return budget.hasRoom(Use.INDEXING, database, 2 * graphBytes(documents, links));
    }

    private static long graphBytes(int documents, int links) {
        return links == 0 ? 0 : documents * (NODE_BYTES + 2L * links * LINK_BYTES);
    }

    private Hold hold(long bytes) {
        budget.acquire(Use.INDEXING, database, bytes);
        return () -> budget.release(Use.INDEXING, database, bytes);
    }
}
