// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.Golden;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The encoding of log entries: round trips, compatibility with earlier versions, and corruption detection. */
class EntryTest {
    private final EntryWriter writer = new EntryWriter();

    @Test
    void anEntryRoundTrips() {
        EntryReader entry = EntryReader.open(written());

        assertThat(entry.epochMillis()).isEqualTo(1_700_000_000_123L);
        assertThat(entry.seed()).isEqualTo(-2);
        assertThat(entry.sections()).hasSize(5);
        assertThat(entry.sections().get(0)).isEqualTo(new Section.Genesis(Long.MIN_VALUE, 7));
        Section.Writes writes = (Section.Writes) entry.sections().get(1);
        assertThat(writes.origin()).isEqualTo(-5);
        assertThat(writes.sequence()).isEqualTo(300);
        assertThat(writes.ackedBelow()).isEqualTo(299);
        assertThat(writes.items()).isEqualTo(2);
        assertItems(new ByteReader(writes.bytes()));
        assertThat(entry.sections().get(2)).isEqualTo(new Section.Expire(1000));
        assertThat(((Section.Writes) entry.sections().get(3)).sequence()).isEqualTo(1);
        assertThat(entry.sections().get(4)).isEqualTo(new Section.FeatureLevel(300, "1.2.3"));
    }

    @Test
    void anArgumentAfterALargeOneDoesNotGrowTheBufferAgain() {
        ByteWriter out = new ByteWriter(256);

        CommandCodec.writeArgs(out, Args.of(List.of(Bytes.of("SET"), Bytes.of(new byte[100_000]), Bytes.of("NX"))));

        assertThat(out.array().length - out.length()).isLessThan(100);
    }

    private static void assertItems(ByteReader in) {
        assertThat(in.u8()).isEqualTo(CommandCodec.COMMAND);
        assertThat(in.varint()).isEqualTo(200);
        assertThat(in.u8()).isEqualTo(3);
        Args args = new Args();
        CommandCodec.readArgs(in, args);
        assertThat(args).hasToString("SET key value");
        assertThat(in.u8()).isEqualTo(CommandCodec.TRANSACTION);
        assertThat(in.varint()).isEqualTo(1);
        Transaction transaction = CommandCodec.readTransaction(in, null);
        assertThat(transaction.watches()).containsExactly(new Transaction.Watch(2, Bytes.of("watched"), 1L << 40));
        Transaction.Queued queued = (Transaction.Queued) transaction.commands().get(0);
        assertThat(queued.number()).isEqualTo(2);
        assertThat(queued.args()).hasToString("INCR n");
        assertThat(transaction.commands().get(1)).isEqualTo(new Transaction.Refused(Errors.SYNTAX));
        assertThat(in.remaining()).isZero();
    }

    @Test
    void theEncodingMatchesEarlierVersions() {
        Golden.assertSame("entry-1", written());
    }

    @Test
    void decodedSectionsEncodeToTheSameBytes() {
        Bytes entry = written();
        EntryReader read = EntryReader.open(entry);

        writer.begin(read.epochMillis(), read.seed());
        read.sections().forEach(writer::add);

        assertThat(writer.finish()).isEqualTo(entry);
    }

    @Test
    void everyTruncationAndBitFlipIsDetected() {
        byte[] entry = written().toArray();

        for (int cut = 0; cut < entry.length; cut++) {
            Bytes part = Bytes.of(Arrays.copyOf(entry, cut));
            assertThatThrownBy(() -> EntryReader.open(part)).isInstanceOf(CorruptEntryException.class);
        }
        for (int bit = 0; bit < entry.length * 8; bit++) {
            byte[] flipped = entry.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatThrownBy(() -> EntryReader.open(Bytes.of(flipped))).isInstanceOf(CorruptBytesException.class);
        }
    }

    @Test
    void aNewerFormatIsNamed() {
        byte[] entry = written().toArray();
        entry[0] = 2;

        assertThatThrownBy(() -> EntryReader.open(Bytes.of(entry)))
                .isInstanceOf(NewerVersionException.class)
                .hasMessage("an entry of format 2 is unknown to this version of Meridian: start a newer one");
    }

    /** Corruption under a valid checksum, as a bug in the writer would produce. */
    @Test
    void invalidSectionsAreRejected() {
        assertRefused("a section of kind 99 is unknown to this version of Meridian: start a newer one", 99);
        assertRefused("invalid feature level 0", EntryWriter.LEVEL, 0, 0);
        assertRefused("ends", EntryWriter.GENESIS, 0);
        assertRefused("invalid batch sequence 0", EntryWriter.WRITES, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0);
        assertRefused("invalid batch sequence 1 from origin 0", EntryWriter.WRITES, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0);
        assertRefused("2 items cannot fit into 1 bytes", EntryWriter.WRITES, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, 2, 1, 0);
        assertRefused("with 0 bytes left", EntryWriter.WRITES, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, 0, 5);
        assertRefused("no sections");
    }

    private void assertRefused(String why, int... section) {
        int head = EntryWriter.SECTIONS_AT;
        byte[] entry = Arrays.copyOf(written().toArray(), head + section.length);
        for (int i = 0; i < section.length; i++) {
            entry[head + i] = (byte) section[i];
        }
        int crc = EntryWriter.checksum(entry, 0, entry.length);
        for (int i = 0; i < 4; i++) {
            entry[EntryWriter.CRC_AT + i] = (byte) (crc >>> (24 - 8 * i));
        }
        assertThatThrownBy(() -> EntryReader.open(Bytes.of(entry)))
                .isInstanceOf(CorruptBytesException.class)
                .hasMessageContaining(why);
    }

    @Test
    void anEntryNeedsASection() {
        writer.begin(1, 1);

        assertThatThrownBy(writer::finish).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aFinishedEntryIsUnaffectedByTheNext() {
        Bytes first = written();
        byte[] content = first.toArray();
        writer.begin(9, 9);
        writer.add(new Section.Expire(1));
        Bytes second = writer.finish();

        assertThat(first.toArray()).isEqualTo(content);
        assertThat(EntryReader.open(second).sections()).containsExactly(new Section.Expire(1));
    }

    @Test
    void fullMemoryHasItsOwnSection() {
        writer.begin(9, 9);
        writer.add(new Section.Budget(5));

        assertThat(EntryReader.open(writer.finish()).sections()).containsExactly(new Section.Budget(5));
    }

    @Test
    void perDatabaseSectionsRoundTrip() {
        Section room = new Section.DatabaseBudget(300, 1L << 40, 1L << 50);
        Section evict = new Section.Evict(65_535, 15, 1L << 41, List.of(Bytes.of("one"), Bytes.EMPTY));
        writer.begin(9, 9);
        writer.add(evict);
        writer.add(room);

        assertThat(EntryReader.open(writer.finish()).sections()).containsExactly(evict, room);
    }

    /** An entry with one of everything. */
    private Bytes written() {
        CommandBatch batch = new CommandBatch(-5, 300);
        batch.ackedBelow(299);
        Batches.write(batch, 200, 3, Args.of("SET", "key", "value"));
        batch.read(200, 3, _ -> Reply.NIL);
        batch.transaction(
                1,
                new Transaction(
                        List.of(new Transaction.Watch(2, Bytes.of("watched"), 1L << 40)),
                        List.of(
                                new Transaction.Queued(2, Args.of("INCR", "n")),
                                new Transaction.Refused(Errors.SYNTAX))),
                false);
        CommandBatch other = new CommandBatch(6, 1);
        Batches.write(other, 0, 0, Args.of("DEL", ""));
        writer.begin(1_700_000_000_123L, -2);
        writer.add(new Section.Genesis(Long.MIN_VALUE, 7));
        writer.add(batch);
        writer.add(new Section.Expire(1000));
        writer.add(other);
        writer.add(new Section.FeatureLevel(300, "1.2.3"));
        return writer.finish();
    }
}
