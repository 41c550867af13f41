// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import io.meridian.testkit.Prerequisites;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small disk of its own; the test is skipped where it cannot be mounted. */
public final class SmallDisk implements AutoCloseable {
    public static final long MIB = 1L << 20;

    private static final int PAGE_BYTES = 4096;

    private final Path folder;

    private SmallDisk(Path folder) {
        this.folder = folder;
    }

    /** Mounts it on a new folder of this name. */
    public static SmallDisk mount(Path folder, long mebibytes) throws IOException {
        Files.createDirectories(folder);
        if (!run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", folder.toString())) {
            Prerequisites.unsupported("a full disk: only root can mount a tmpfs");
        }
        return new SmallDisk(folder);
    }

    /** Mounts a disk that can hang, which requires a block device; its image is next to the new folder. */
    public static SmallDisk mountOnDevice(Path folder, long mebibytes) throws IOException {
        Files.createDirectories(folder);
        if ("root".equals(System.getProperty("user.name"))) {
            // Other users cannot mount the image anyway, and may not have this program on their PATH.
            Program.require("mkfs.ext4", "apt install e2fsprogs");
        }
        Path image = folder.resolveSibling(folder.getFileName() + ".image");
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), mebibytes * MIB - 1);
        }
        if (!run("mkfs.ext4", "-q", "-F", image.toString())
                || !run("mount", "-o", "loop", image.toString(), folder.toString())) {
            Prerequisites.unsupported("a disk that hangs: only root can mount a file");
        }
        return new SmallDisk(folder);
    }

    public Path folder() {
        return folder;
    }

    /**
     * Blocks all writers until the result is closed. A killed test cannot exit before that, so the disk thaws on its
     * own after two minutes.
     */
    public Hanging hang() throws IOException {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "fsfreeze -f \"$0\" && echo && timeout 120 cat; fsfreeze -u \"$0\"",
                        folder.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (process.getInputStream().read() < 0) {
            throw new IOException(folder + " cannot be frozen");
        }
        return new Hanging(process);
    }

    /** A disk that hangs until this is closed. */
    public record Hanging(Process process) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            process.getOutputStream().close();
            process.onExit().join();
        }
    }

    private Path filler() {
        return folder.resolve("of-another-program");
    }

    /** Simulates another program that uses all but this many bytes. */
    public void fill(long leave) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) MIB);
        try (FileChannel file = FileChannel.open(filler(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            // Checked each time, because the disk's users write concurrently. Space that they free meanwhile stays
            // theirs.
            long left = leave == 0 ? Long.MAX_VALUE : folder.toFile().getUsableSpace() - leave;
            while (true) {
                long room = Math.min(left, folder.toFile().getUsableSpace() - leave);
                if (room < PAGE_BYTES) {
                    return;
                }
                // Large writes are much faster; the last ones are single pages, so that the result is exact.
                left -= file.write(zeros.clear().limit(room >= 4 * MIB ? (int) MIB : PAGE_BYTES));
            }
        } catch (IOException full) {
            if (leave > 0) {
                throw full;
            }
        }
    }

    /** The other program frees the space that it used. */
    public void free() throws IOException {
        Files.delete(filler());
    }

    @Override
    public void close() throws IOException {
        run("umount", "-l", folder.toString());
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                == 0;
    }
}
