// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.store.segment.SegmentDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An in-memory disk that guarantees only what {@link LogDisk} and {@link SegmentDisk} promise: an arbitrary subset of
 * the unsynced sectors and directory changes survives a power loss. Not thread-safe.
 */
public final class PowerLossDisk implements LogDisk, SegmentDisk {
    private static final int SECTOR_BYTES = 512;

    private final Random random;
    private Map<String, Content> shown = new TreeMap<>();
    private Map<String, Content> lasting = new TreeMap<>();
    private final List<Consumer<Map<String, Content>>> unsynced = new ArrayList<>();
    // How many more modifying operations succeed; none if negative.
    private long stepsLeft = Long.MAX_VALUE;
    private int writes;
    private int tornSectors;

    private static final class Content {
        byte[] shown = new byte[0];
        byte[] lasting = shown;
    }

    /** Thrown by the operation at which the process dies or the disk is full. */
    public static final class Interrupted extends IOException {
        private static final long serialVersionUID = 1L;
    }

    public PowerLossDisk(Random random) {
        this.random = random;
    }

    /** After this many operations one is left half done, and all later ones fail. */
    public void failAfter(int steps) {
        stepsLeft = steps;
    }

    /** Restarts the process, which sees everything that the previous one wrote, synced or not. */
    public void restart() {
        stepsLeft = Long.MAX_VALUE;
    }

    /** Restarts the machine. */
    public void losePower() {
        restart();
        unsynced.stream().filter(_ -> random.nextBoolean()).forEach(change -> change.accept(lasting));
        unsynced.clear();
        lasting.values().forEach(this::tear);
        shown = new TreeMap<>(lasting);
    }

    private void tear(Content file) {
        byte[] left = Arrays.copyOf(file.lasting, random.nextBoolean() ? file.lasting.length : file.shown.length);
        for (int from = 0; from < left.length; from += SECTOR_BYTES) {
            int to = Math.min(from + SECTOR_BYTES, left.length);
            if (Arrays.equals(left, from, to, file.shown, from, to)) {
                continue;
            }
            if (random.nextInt(4) > 0) {
                System.arraycopy(file.shown, from, left, from, to - from);
                continue;
            }
            tornSectors++;
            if (from >= file.lasting.length && random.nextBoolean()) {
                byte[] ofAnotherFile = new byte[SECTOR_BYTES];
                random.nextBytes(ofAnotherFile);
                System.arraycopy(ofAnotherFile, 0, left, from, to - from);
            }
        }
        file.shown = left;
        file.lasting = left;
    }

    int writes() {
        return writes;
    }

    public int tornSectors() {
        return tornSectors;
    }

    /** The bytes of a synced file, for a test to read or corrupt. */
    byte[] bytes(String name) throws IOException {
        return file(name).shown;
    }

    /** Replaces a file's content without the log's knowledge. */
    void replace(String name, byte[] bytes) throws IOException {
        file(name).shown = bytes;
        file(name).lasting = bytes;
    }

    private void step() throws Interrupted {
        if (stepsLeft-- <= 0) {
            throw new Interrupted();
        }
    }

    private Content file(String name) throws IOException {
        Content file = shown.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    private void changeNames(Consumer<Map<String, Content>> change) throws Interrupted {
        step();
        change.accept(shown);
        unsynced.add(change);
    }

    @Override
    public List<String> names() {
        return List.copyOf(shown.keySet());
    }

    @Override
    public long size(String name) throws IOException {
        return file(name).shown.length;
    }

    @Override
    public void read(String name, long position, byte[] into, int length) throws IOException {
        if (position + length > size(name)) {
            throw new UnreadableException(name);
        }
        System.arraycopy(file(name).shown, (int) position, into, 0, length);
    }

    @Override
    public Output create(String name) throws IOException {
        Content file = new Content();
        changeNames(names -> names.put(name, file));
        return new Output() {
            @Override
            public void write(ByteBuffer blocks, long position) throws IOException {
                PowerLossDisk.this.write(file, blocks, (int) position);
            }

            @Override
            public void close() {}
        };
    }

    private void write(Content file, ByteBuffer blocks, int position) throws Interrupted {
        assertThat(position % BLOCK_BYTES + blocks.remaining() % BLOCK_BYTES)
                .as("a direct write is of whole blocks")
                .isZero();
        assertThat(blocks.alignmentOffset(blocks.position(), BLOCK_BYTES)).isZero();
        assertThat(position).as("a write leaves no hole").isLessThanOrEqualTo(file.shown.length);
        if (stepsLeft >= 0) {
            boolean isInPart = stepsLeft == 0 && random.nextBoolean();
            int length = isInPart ? random.nextInt(blocks.remaining()) & -BLOCK_BYTES : blocks.remaining();
            file.shown = Arrays.copyOf(file.shown, Math.max(file.shown.length, position + length));
            blocks.get(file.shown, position, length);
        }
        step();
        writes++;
        file.lasting = file.shown;
    }

    @Override
    public void write(String name, long position, ByteBuffer bytes) throws IOException {
        if (!shown.containsKey(name)) {
            create(name).close();
        }
        Content file = file(name);
        if (stepsLeft >= 0) {
            int length = stepsLeft == 0 ? random.nextInt(bytes.remaining() + 1) : bytes.remaining();
            file.shown = Arrays.copyOf(file.shown, Math.max(file.shown.length, (int) position + length));
            bytes.get(file.shown, (int) position, length);
        }
        step();
    }

    @Override
    public void sync(String name) throws IOException {
        step();
        file(name).lasting = file(name).shown;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Content file = file(from);
        changeNames(names -> {
            names.remove(from);
            names.put(to, file);
        });
    }

    @Override
    public void delete(String name) throws IOException {
        changeNames(names -> names.remove(name));
    }

    @Override
    public void syncNames() throws IOException {
        step();
        lasting = new TreeMap<>(shown);
        unsynced.clear();
    }

    @Override
    public void close() {}

    @Override
    public String path(String name) {
        return "log/" + name;
    }
}
