// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one node's work between any two requests of another. The kinds' own tests do so with whole backups. */
final class SharedFilesTest {
    private static final SharedFiles.Format<String> FORMAT = new SharedFiles.Format<>(
            Pattern.compile("(upload[A-Z])-\\d+"),
            name -> name.endsWith("/list"),
            uploads -> Bytes.of(String.join(" ", uploads)),
            list -> List.of(list.toString().split(" ")),
            List::of);

    @TempDir
    Path directory;

    private interface Work {
        void run(GroupFiles files) throws IOException;
    }

    /** Runs the second node's work before one of the first node's requests. */
    private static final class Interleaving implements Target {
        private final Target real;
        private final Work second;
        private int requestsLeft;

        Interleaving(Target real, int requests, Work second) {
            this.real = real;
            this.requestsLeft = requests;
            this.second = second;
        }

        private Target next() throws IOException {
            if (requestsLeft-- == 0) {
                second.run(filesIn(real));
            }
            return real;
        }

        @Override
        public void put(String name, byte[] content) throws IOException {
            next().put(name, content);
        }

        @Override
        public byte[] get(String name) throws IOException {
            return next().get(name);
        }

        @Override
        public List<String> list(String folder) throws IOException {
            return next().list(folder);
        }

        @Override
        public void delete(String name) throws IOException {
            next().delete(name);
        }

        @Override
        public void close() {}
    }

    @Test
    void aWriterKeepsItsFilesWheneverAnotherNodePrunes() throws IOException {
        assertThat(interleave(SharedFilesTest::write, SharedFilesTest::prune)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void aPrunerKeepsTheFilesOfAWriterThatComesAtAnyStep() throws IOException {
        assertThat(interleave(SharedFilesTest::prune, SharedFilesTest::write)).isGreaterThanOrEqualTo(5);
    }

    /** Returns the number of interleavings. */
    private int interleave(Work first, Work second) throws IOException {
        for (int step = 0; ; step++) {
            Target real = new FolderTarget(Files.createDirectory(directory.resolve("step-" + step)), 0);
            SharedFiles<String> shared = sharedIn(filesIn(real));
            shared.writeList("backups/old/list", List.of("uploadA", "uploadB"));
            for (String name : List.of("uploadA-0", "uploadB-0", "foreign")) {
                shared.put(name, Bytes.EMPTY);
            }
            Interleaving target = new Interleaving(real, step, second);

            first.run(filesIn(target));

            if (target.requestsLeft >= 0) {
                return step;
            }
            assertThat(shared.deleteUnused()).isTrue();
            List<String> needed = shared.readList("backups/new/list");
            assertThat(shared.names())
                    .as("at step %d", step)
                    .containsExactlyInAnyOrder(needed.get(0) + "-0", needed.get(1) + "-0", "foreign");
        }
    }

    /** Reuses upload A if it can, and adds C. */
    private static void write(GroupFiles files) throws IOException {
        SharedFiles<String> shared = sharedIn(files);
        if (!shared.claim("backups/new/list", List.of("uploadA", "uploadC"), Set.of("backups/old/list"))) {
            shared.writeList("backups/new/list", List.of("uploadD", "uploadC"));
            shared.put("uploadD-0", Bytes.EMPTY);
        }
        shared.put("uploadC-0", Bytes.EMPTY);
    }

    private static void prune(GroupFiles files) throws IOException {
        files.delete("backups/old/list");
        var _ = sharedIn(files).deleteUnused();
    }

    private static GroupFiles filesIn(Target target) {
        return new GroupFiles(target, "shop", "us/0");
    }

    private static SharedFiles<String> sharedIn(GroupFiles files) {
        return new SharedFiles<>(files, "shared/", "backups/", FORMAT);
    }
}
