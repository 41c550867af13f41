// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Numbers;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.Spec;
import io.meridian.engine.family.array.RdbArray;
import io.meridian.engine.family.dump.CollectionSplitter.Encoding;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbInput;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.value.StringValue;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts an RDB file into the commands that load its keys and functions into a database. Holds at most one value in
 * memory. Most values become a RESTORE; large collections become many commands that each add some elements. Any
 * other large value, and a collection that is marked as having a long element, is sent as {@link ValueParts}.
 */
public final class RdbImport {
    private static final Pattern HEADER = Pattern.compile("REDIS(00(?:0[1-9]|1[0-4]))|VALKEY080");
    private static final int FIRST_VERSION_WITH_CHECKSUM = 5;
    private static final int PAYLOAD_VERSION = 12;

    /** Valkey's type code for a hash with field expiry; Redis uses the same code for another encoding. */
    private static final int VALKEY_EXPIRING_HASH = 22;

    /** Larger collections are split into parts, so that none exceeds RESTORE's element limit. */
    private static final Threshold PART_BYTES = new Threshold("imported part bytes", 1 << 20, 1 << 10);

    /** Each part of a hidden value copies the earlier ones, so there should be few. */
    private static final int HIDDEN_PART_BYTES = 16 << 20;

    /** An upper bound on a command's size beyond its key and value. */
    static final int LINE_BYTES = 128;

    /** An upper bound on an element's encoding beyond its strings: two lengths, and an expiry or a score. */
    private static final int ELEMENT_OVERHEAD_BYTES = 20;

    /**
     * The EOF marker that a diskless sync sends after the file; {@code redis-cli --rdb -} cannot strip it from its
     * output.
     */
    private static final Pattern EOF_MARKER = Pattern.compile("[0-9a-f]{40}");

    private static final int EOF_MARKER_BYTES = 40;
    private static final int STREAM_ID_BYTES = 16;
    private static final String MODULE_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final long NO_EXPIRY = -1;

    private static final Bytes LONG_KEY = Bytes.of("(key too long to show)");
    private static final Bytes RESTORE = Bytes.of("RESTORE");
    private static final Bytes RPUSH = Bytes.of("RPUSH");
    private static final Bytes REPLACE = Bytes.of("REPLACE");
    private static final Bytes ABSTTL = Bytes.of("ABSTTL");

    private final RdbInput in;
    private final int lineBytesMax;
    private final int partBytes;
    private final int wholeBytesMax;
    private final ValueCheck check;
    private final Receiver receiver;

    // Set if a collection that turns out to have a long element is read again, and sent as ValueParts.
    private @Nullable Source source;
    private boolean isValkey;
    private long number;
    private long expiryMillis = NO_EXPIRY;
    private boolean isUnsplit;
    private long keys;
    private int libraries;
    private int streamDatabase;
    private final Set<String> modules = new TreeSet<>();

    /** A file that can be read more than once. */
    @FunctionalInterface
    public interface Source {
        /** The rest of the file, in a stream that need not be closed. The position is 0, or has been read before. */
        InputStream from(long position) throws IOException;
    }

    /** Receives the file's content, in order. */
    public interface Receiver {
        /**
         * Receives a command to run.
         *
         * @param args valid only until this method returns
         */
        void line(int number, List<Bytes> args);

        /** Reports a key that cannot be imported. Any commands already emitted for it leave nothing behind. */
        void skipped(long number, Bytes key, String reason);

        /** Receives a hidden key, which only the backup of a database has. */
        default void hidden(Bytes key, Bytes value) throws IOException {}

        /** Receives the next part of the last hidden key's value, if that exceeds the command limit. */
        default void moreOfHidden(Bytes key, Bytes part) {}

        /** The reason why this FUNCTION LOAD would fail, in which case the library is skipped. */
        default Optional<String> libraryError(List<Bytes> args) {
            return Optional.empty();
        }
    }

    /**
     * A summary of an imported file.
     *
     * @param keys the number of keys, excluding skipped ones
     * @param modules the modules with auxiliary data, such as indexes, which is skipped
     * @param streamDatabase the database selected at the start of the replication stream that follows the file
     */
    public record Contents(long keys, int libraries, List<String> modules, int streamDatabase) {}

    /** Creates an import for a group at the highest feature level. */
    public RdbImport(InputStream file, int lineBytesMax, Receiver receiver) {
        this(file, lineBytesMax, new ValueCheck(FeatureLevels.KNOWN.highest(), Long.MAX_VALUE), receiver);
    }

    /** @param lineBytesMax the maximum size of a command, as measured by {@link ImportBatch#bytesOf} */
    public RdbImport(InputStream file, int lineBytesMax, ValueCheck check, Receiver receiver) {
        this(file, lineBytesMax, lineBytesMax, check, receiver);
    }

    /**
     * Creates the import of a database's backup, whose commands depend only on the file and on the check's feature
     * level. From level 5 a command has a few MiB at most, unless it is a function library.
     *
     * @param guard receives the size of a command before it is buffered, and may abort by throwing
     */
    public static RdbImport ofBackup(Source file, ValueCheck check, LongConsumer guard, Receiver receiver)
            throws IOException {
        int lineBytesMax = RdbExport.BACKUP_COMMAND_BYTES_MAX;
        RdbImport backup = new RdbImport(
                file.from(0), lineBytesMax, check.takesValueParts() ? PART_BYTES.get() : lineBytesMax, check, receiver);
        backup.source = check.takesValueParts() ? file : null;
        backup.in.guardCapture(guard);
        return backup;
    }

    /** @param wholeBytesMax a longer value is sent in parts, even if it fits into a command */
    private RdbImport(InputStream file, int lineBytesMax, int wholeBytesMax, ValueCheck check, Receiver receiver) {
        this.wholeBytesMax = wholeBytesMax;
        this.check = check;
        this.partBytes = Math.min(PART_BYTES.get(), lineBytesMax / 4);
        // A part of a collection ends with an element of any size.
        this.in = new RdbInput(file, lineBytesMax + partBytes);
        this.lineBytesMax = lineBytesMax;
        this.receiver = receiver;
    }

    /** The number of bytes read from the file. */
    public long position() {
        return in.position();
    }

    /**
     * Reads the whole file. Throws CorruptBytesException if it is corrupt or in an unknown format. The checksum is at
     * the end, so this may happen after all commands were emitted.
     */
    public Contents read() throws IOException {
        boolean hasChecksum = readHeader();
        for (int opcode = in.u8(); opcode != RdbFile.EOF; opcode = in.u8()) {
            readRecord(opcode);
        }
        if (hasChecksum) {
            long expected = in.checksum();
            long stated = in.littleEndian(Long.BYTES);
            if (stated != 0 && stated != expected) {
                throw new CorruptBytesException("its checksum does not match its content");
            }
        }
        if (!in.isAtEnd() && !endsWithEofMarker()) {
            throw new CorruptBytesException("it has data after the end marker, like an append-only file");
        }
        return new Contents(keys, libraries, List.copyOf(modules), streamDatabase);
    }

    /** Reads on, and returns whether the rest of the file is exactly one {@link #EOF_MARKER}. */
    private boolean endsWithEofMarker() throws IOException {
        in.startCapture();
        while (in.consumedBytes() < EOF_MARKER_BYTES && !in.isAtEnd()) {
            in.skip(1);
        }
        return EOF_MARKER.matcher(in.captured().toBytes().toString()).matches() && in.isAtEnd();
    }

    /** Reads the header, and returns whether the file ends with a checksum. */
    private boolean readHeader() throws IOException {
        in.skip(RdbFile.HEAD_BYTES);
        Matcher head = HEADER.matcher(in.captured().toBytes().toString());
        if (!head.matches()) {
            throw new CorruptBytesException("it is not an RDB file, or its version is too new");
        }
        isValkey = head.group(1) == null;
        return isValkey || Integer.parseInt(head.group(1)) >= FIRST_VERSION_WITH_CHECKSUM;
    }

    private void readRecord(int opcode) throws IOException {
        switch (opcode) {
            case RdbFile.SELECT -> number = in.count();
            // At least 1, because RESTORE takes 0 as no expiry.
            case RdbFile.EXPIRE_MILLIS -> expiryMillis = Math.max(1, in.littleEndian(Long.BYTES));
            case RdbFile.EXPIRE_SECONDS -> expiryMillis = Math.max(1, 1_000 * in.littleEndian(Integer.BYTES));
            case RdbFile.IDLE -> in.skipNumbers(1);
            case RdbFile.FREQUENCY -> in.skip(1);
            case RdbFile.RESIZE_DB -> in.skipNumbers(2);
            case RdbFile.SLOT_INFO -> in.skipNumbers(3);
            case RdbFile.AUX -> readAuxField();
            case RdbFile.MODULE_AUX -> readModuleAux();
            case RdbFile.LIBRARY -> readLibrary();
            default -> {
                readKey(typeOf(opcode));
                expiryMillis = NO_EXPIRY;
                isUnsplit = false;
            }
        }
    }

    private RdbType typeOf(int opcode) {
        return RdbType.find(opcode)
                .filter(_ -> !isValkey || opcode <= VALKEY_EXPIRING_HASH)
                .orElseThrow(() -> new CorruptBytesException("it contains unknown type " + opcode
                        + ": the file is corrupt, or newer than Redis 8.8 and Valkey 9.1"));
    }

    private void readAuxField() throws IOException {
        Bytes name = in.string().orElse(Bytes.EMPTY);
        if (name.equals(Bytes.of(RdbExport.HIDDEN_FIELD))) {
            readHidden();
            return;
        }
        Bytes value = in.string().orElse(Bytes.EMPTY);
        isUnsplit |= !isValkey
                && (name.equals(Bytes.of(RdbExport.UNSPLIT_FIELD))
                        || (name.equals(Bytes.of(RdbExport.LONG_ELEMENT_FIELD)) && check.takesValueParts()));
        if (name.isWord("REPL-STREAM-DB")) {
            streamDatabase = Math.clamp(Numbers.asLong(value).orElse(0), 0, Integer.MAX_VALUE);
        }
    }

    /** Reads the value of an {@link RdbExport#HIDDEN_FIELD}, which is never compressed. */
    private void readHidden() throws IOException {
        Bytes name = Bytes.of("(a part of the queue or the topics)");
        long length = in.count();
        boolean isBounded = check.takesValueParts();
        int stepBytes = Math.min(isBounded ? RdbExport.LONG_ELEMENT_BYTES : HIDDEN_PART_BYTES, lineBytesMax / 2);
        boolean fits = length <= (isBounded ? stepBytes : lineBytesMax - LINE_BYTES);
        Bytes first = readRaw(fits ? length : stepBytes);
        long left = length - first.length();
        ByteReader head = new ByteReader(first);
        if (head.varint() > check.groupLevel()) {
            receiver.skipped(0, name, "a newer version of Meridian has written the queue or the topics");
        } else if (!fits && !check.allowsLargeValues()) {
            receiver.skipped(0, name, tooLong(length));
        } else {
            Bytes key = head.bytes().copy();
            if (head.varint() != head.remaining() + left) {
                throw new CorruptBytesException("a hidden value has the wrong length");
            }
            receiver.hidden(
                    key,
                    first.slice(first.length() - head.remaining(), first.length())
                            .copy());
            while (left > 0) {
                Bytes part = readRaw(Math.min(left, stepBytes));
                left -= part.length();
                receiver.moreOfHidden(key, part);
            }
        }
        in.skip(left);
    }

    /** The next bytes, which are valid until the next read. */
    private Bytes readRaw(long length) throws IOException {
        in.startCapture();
        in.skip(length);
        return in.captured().toBytes();
    }

    private void readModuleAux() throws IOException {
        String module = moduleName(in.number());
        var _ = skipModuleData();
        // Bounded because a corrupt file could name any number of modules.
        if (modules.size() < Byte.MAX_VALUE) {
            modules.add(module);
        }
    }

    private void readLibrary() throws IOException {
        Optional<Bytes> code = in.string().filter(text -> text.length() <= lineBytesMax - LINE_BYTES);
        if (code.isEmpty()) {
            receiver.skipped(0, Bytes.of("(a function library)"), tooLong(in.decompressedBytes()));
            return;
        }
        List<Bytes> load = List.of(Bytes.of("FUNCTION"), Bytes.of("LOAD"), REPLACE, code.get());
        Optional<String> refusal = receiver.libraryError(load);
        if (refusal.isPresent()) {
            // The first line contains the library's name.
            Bytes start = code.get().slice(0, Math.min(code.get().length(), LINE_BYTES));
            receiver.skipped(0, Bytes.of(start.toString().lines().findFirst().orElse("")), refusal.get());
        } else {
            receiver.line(0, load);
            libraries++;
        }
    }

    private void readKey(RdbType type) throws IOException {
        Optional<Bytes> name = in.string();
        Bytes key = name.orElse(LONG_KEY);
        String problem = "";
        if (name.isEmpty() || key.length() > Math.min(Spec.NAME_BYTES_MAX, lineBytesMax / 2)) {
            problem = "its name is too long";
        } else if (number >= GroupKeys.NUMBERS) {
            problem = "there are only " + GroupKeys.NUMBERS + " numbered databases";
        }
        Key read = new Key(type, key, problem);
        read.read();
        if (read.problem.isEmpty()) {
            keys += read.isEmpty ? 0 : 1;
        } else {
            receiver.skipped(number, key, read.problem);
        }
    }

    private String tooLong(long bytes) {
        return bytes + " bytes that cannot be split exceed the command limit of " + lineBytesMax + " bytes";
    }

    /** The state of one key while its value is being read. */
    private final class Key {
        private final RdbType type;
        private final Bytes key;
        private final int valueBytesMax;
        private final long position = in.position();

        // Why the key is skipped; empty if it is not. Its value is read to the end either way.
        private String problem;
        private boolean isEmpty;
        private boolean hasRawParts;
        private ValueParts.@Nullable Writer compressed;
        private ValueCheck.@Nullable Parts checked;
        private @Nullable CollectionSplitter parts;

        Key(RdbType type, Bytes key, String problem) {
            this.type = type;
            this.key = key;
            this.valueBytesMax = lineBytesMax - LINE_BYTES - key.length();
            this.problem = problem;
        }

        void read() throws IOException {
            in.startCapture();
            new RdbWriter(in.captured()).type(type);
            in.overflowTo(check.allowsLargeValues() ? this::addRawParts : null, Math.min(valueBytesMax, wholeBytesMax));
            switch (type) {
                case STRING,
                        HASH_ZIPMAP,
                        LIST_ZIPLIST,
                        SET_INTSET,
                        SORTED_SET_ZIPLIST,
                        HASH_ZIPLIST,
                        HASH_LISTPACK,
                        SORTED_SET_LISTPACK,
                        SET_LISTPACK,
                        OLD_HASH_LISTPACK_WITH_EXPIRIES -> in.skipString();
                case HASH_LISTPACK_WITH_EXPIRIES -> {
                    in.skip(Long.BYTES);
                    in.skipString();
                }
                case MODULE -> readModule();
                case ARRAY -> RdbArray.skip(in);
                case STREAM_1, STREAM_2, STREAM_3, STREAM_4, STREAM_5 -> skipStream(type);
                case LIST, SET, OLD_SORTED_SET, HASH, SORTED_SET, LIST_OF_ZIPLISTS, LIST_OF_LISTPACKS ->
                    readElements(Encoding.of(type), 0);
                case OLD_HASH_WITH_EXPIRIES ->
                    readElements(isValkey ? Encoding.VALKEY_FIELDS : Encoding.EXPIRING_FIELDS, 1);
                case HASH_WITH_EXPIRIES -> readElements(Encoding.EXPIRING_FIELDS, in.littleEndian(Long.BYTES));
            }
            if (parts != null) {
                finishParts();
            } else if (!isEmpty) {
                restore();
            }
        }

        private void readModule() throws IOException {
            long module = in.number();
            if (!RdbValues.reads(module)) {
                skip("it is a value of the module " + moduleName(module));
            }
            if (skipModuleData() > Integer.MAX_VALUE - LINE_BYTES) {
                skip("the text of a JSON document must be shorter than 2 GiB");
            }
        }

        private void skip(String reason) {
            problem = problem.isEmpty() ? reason : problem;
        }

        private void restore() {
            boolean fits = in.consumedBytes() <= Math.min(valueBytesMax, wholeBytesMax);
            if (!fits && !check.allowsLargeValues()) {
                skip(tooLong(in.consumedBytes()));
            } else if (type == RdbType.STRING && in.decompressedBytes() > StringValue.BYTES_MAX + LINE_BYTES) {
                skip("it exceeds the string limit of 64 MiB");
            }
            Bytes payload = !problem.isEmpty() ? Bytes.EMPTY : fits ? sealWhole() : finishRawParts();
            if (problem.isEmpty()) {
                Bytes expiry = Numbers.format(expiryMillis == NO_EXPIRY ? 0 : expiryMillis);
                receiver.line((int) number, List.of(RESTORE, key, expiry, payload, REPLACE, ABSTTL));
            } else if (hasRawParts) {
                remove();
            }
        }

        /** Checks the captured value, and returns the payload of its RESTORE. */
        private Bytes sealWhole() {
            check.error(in.captured().toBytes()).ifPresent(this::skip);
            Payload.seal(in.captured(), PAYLOAD_VERSION);
            return in.captured().toBytes();
        }

        /** The same for a value in parts. Below feature level 5 only the group can decode it. */
        private Bytes finishRawParts() {
            addRawParts(in.captured().toBytes());
            if (compressed == null || checked == null) {
                return Bytes.EMPTY;
            }
            Bytes payload = compressed.finish();
            checked.error(payload).ifPresent(this::skip);
            return payload;
        }

        private void addRawParts(Bytes encoded) {
            if (!problem.isEmpty()) {
                return;
            }
            if (!hasRawParts) {
                hasRawParts = true;
                if (check.takesValueParts()) {
                    compressed = new ValueParts.Writer(partBytes, this::push);
                    checked = check.new Parts();
                }
                remove();
            }
            if (compressed != null) {
                compressed.add(encoded);
                return;
            }
            int stepBytes = Math.min(ValueParts.PART_BYTES, partBytes);
            for (int from = 0; from < encoded.length(); from += stepBytes) {
                push(encoded.slice(from, Math.min(encoded.length(), from + stepBytes)));
            }
        }

        private void push(Bytes part) {
            if (checked != null) {
                checked.add(part);
            }
            receiver.line((int) number, List.of(RPUSH, key, part));
        }

        /** @param earliestMillis the base that field expiry times are relative to */
        private void readElements(Encoding form, long earliestMillis) throws IOException {
            if (isUnsplit) {
                for (long left = in.count(); left > 0; left--) {
                    form.skip(in);
                }
                return;
            }
            in.overflowTo(null, 0);
            long count = in.count();
            // Old servers wrote empty collections, and Redis skips them too.
            isEmpty = count == 0;
            int from = in.captured().length();
            long longPartBytes = (long) partBytes + RdbExport.LONG_ELEMENT_BYTES;
            for (long left = count; left > 0; left--) {
                long before = in.decompressedBytes();
                in.overflowTo(source == null ? null : _ -> {}, longPartBytes);
                form.skip(in);
                if (source != null && in.consumedBytes() > longPartBytes && problem.isEmpty()) {
                    while (--left > 0) {
                        form.skip(in);
                    }
                    startOverInRawParts(source);
                    return;
                }
                if (in.decompressedBytes() - before > valueBytesMax + ELEMENT_OVERHEAD_BYTES) {
                    skip(tooLong(in.decompressedBytes() - before));
                }
                boolean mustSplit = parts != null || form == Encoding.VALKEY_FIELDS;
                if (in.decompressedBytes() > partBytes || (left == 1 && mustSplit)) {
                    addPart(form, earliestMillis, from);
                    in.startCapture();
                    from = 0;
                }
            }
        }

        /** For a collection that has been skipped to its end. Backups of 0.4.0 and earlier mark no long elements. */
        private void startOverInRawParts(Source file) throws IOException {
            parts = null;
            in.captured().clear();
            new RdbWriter(in.captured()).type(type);
            addRawParts(in.captured().toBytes());
            in.captured().clear();
            InputStream again = file.from(position);
            byte[] buffer = new byte[ValueParts.PART_BYTES];
            for (long left = in.position() - position; left > 0; left -= buffer.length) {
                int length = (int) Math.min(left, buffer.length);
                if (again.readNBytes(buffer, 0, length) < length) {
                    throw new CorruptBytesException("it has changed while it was read");
                }
                addRawParts(Bytes.of(buffer, 0, length));
            }
        }

        private void addPart(Encoding form, long earliestMillis, int from) {
            if (!problem.isEmpty()) {
                return;
            }
            if (parts == null) {
                remove();
                parts = new CollectionSplitter(
                        key, form, earliestMillis, lineBytesMax, args -> receiver.line((int) number, args));
            }
            try {
                parts.add(in.captured().toBytes().slice(from, in.captured().length()));
            } catch (CorruptBytesException damaged) {
                skip(ValueCheck.invalid(damaged));
            }
        }

        private void finishParts() {
            if (!problem.isEmpty()) {
                remove();
            } else if (expiryMillis != NO_EXPIRY) {
                receiver.line((int) number, List.of(Bytes.of("PEXPIREAT"), key, Numbers.format(expiryMillis)));
            }
        }

        private void remove() {
            receiver.line((int) number, List.of(Bytes.of("DEL"), key));
        }
    }

    /** Skips over a stream, in the format described in {@link io.meridian.engine.family.stream.RdbStream}. */
    private void skipStream(RdbType type) throws IOException {
        for (long nodes = in.count(); nodes > 0; nodes--) {
            in.skipString();
            in.skipString();
        }
        in.skipNumbers(type == RdbType.STREAM_1 ? 3 : 8);
        for (long groups = in.count(); groups > 0; groups--) {
            in.skipString();
            in.skipNumbers(type == RdbType.STREAM_1 ? 2 : 3);
            for (long pending = in.count(); pending > 0; pending--) {
                in.skip(STREAM_ID_BYTES + Long.BYTES);
                in.skipNumbers(1);
            }
            for (long consumers = in.count(); consumers > 0; consumers--) {
                in.skipString();
                in.skip(type.isAfter(RdbType.STREAM_2) ? 2 * Long.BYTES : Long.BYTES);
                for (long pending = in.count(); pending > 0; pending--) {
                    in.skip(STREAM_ID_BYTES);
                }
            }
            for (long released = type.isAfter(RdbType.STREAM_4) ? in.count() : 0; released > 0; released--) {
                in.skip(STREAM_ID_BYTES);
            }
        }
        if (type.isAfter(RdbType.STREAM_3)) {
            in.skipNumbers(2);
            for (long producers = in.count(); producers > 0; producers--) {
                in.skipString();
                for (long entries = in.count(); entries > 0; entries--) {
                    in.skipString();
                    in.skipNumbers(2);
                }
            }
            in.skipNumbers(2);
        }
    }

    /** Skips the data after a module's ID (rdb.c, rdbLoadCheckModuleValue); returns its longest item's size. */
    private long skipModuleData() throws IOException {
        long longest = 0;
        for (long kind = in.count(); kind != 0; kind = in.count()) {
            long before = in.decompressedBytes();
            switch (Math.clamp(kind, 0, Integer.MAX_VALUE)) {
                case 1, 2 -> in.skipNumbers(1);
                case 3 -> in.skip(Float.BYTES);
                case 4 -> in.skip(Double.BYTES);
                case 5 -> in.skipString();
                default -> throw new CorruptBytesException("its module data has unknown opcode " + kind);
            }
            longest = Math.max(longest, in.decompressedBytes() - before);
        }
        return longest;
    }

    /** The name encoded in a module ID: nine 6-bit characters, followed by a 10-bit version. */
    private static String moduleName(long module) {
        StringBuilder name = new StringBuilder();
        for (int shift = Long.SIZE - 6; shift >= 10; shift -= 6) {
            name.append(MODULE_LETTERS.charAt((int) (module >>> shift) & 0x3F));
        }
        return name.toString();
    }
}
