// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.family.AllCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A history, leaders that back it up to a folder, and assertions on what can be recovered from there. */
abstract class BackupFixture {
    static final long SEED = Long.getLong("seed", System.nanoTime());
    static final BackupPolicy POLICY = new BackupPolicy(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ofDays(2));

    final History history = new History(1, SEED).started();
    final FailingTarget target = new FailingTarget();
    final GroupFiles files = new GroupFiles(target, "shop", "us/0");

    long residentBytesMax = Long.MAX_VALUE / 2;

    @TempDir
    Path folder;

    /** Wraps the folder, and fails after a given number of files. */
    final class FailingTarget implements Target {
        int putsLeft = Integer.MAX_VALUE;
        boolean deletes = true;
        // Lets a test run another node's work just before a file is written.
        Consumer<String> beforePut = _ -> {};

        // Files that contain this in their names are encrypted with a key that the node lacks.
        String ofMissingKey = "no file";

        // The files that were written before a key rotation.
        final Set<String> ofOldKey = new HashSet<>();

        @Override
        public boolean hasCurrentKey(String name) {
            return !ofOldKey.contains(name);
        }

        private Target real() {
            return new FolderTarget(folder, 0);
        }

        @Override
        public void put(String name, byte[] content) throws IOException {
            if (putsLeft-- <= 0) {
                throw new IOException("it is away");
            }
            beforePut.accept(name);
            real().put(name, content);
        }

        @Override
        public byte[] get(String name) throws IOException {
            if (name.contains(ofMissingKey)) {
                throw UnusableException.ofMissingKey(name + " needs another key");
            }
            return real().get(name);
        }

        @Override
        public List<String> list(String below) throws IOException {
            return real().list(below);
        }

        @Override
        public void delete(String name) throws IOException {
            if (!deletes) {
                throw new IOException("it is away");
            }
            real().delete(name);
        }

        @Override
        public void close() {}
    }

    /** A node that has just become leader. */
    final class Leader {
        final GroupBackups backups;
        final History source;
        final GroupBackups.LeaderWork leaderWork;
        long nanos;

        Leader(History source) {
            this(source, Map.of(0, "default"));
        }

        Leader(History source, Map<Integer, String> databases) {
            this(source, databases, new Origin(0, 0));
        }

        Leader(History source, Map<Integer, String> databases, Origin origin) {
            this.backups = new GroupBackups(files, POLICY, databases, List::of, () -> origin);
            this.source = source;
            this.leaderWork = backups.lead(source, Runnable::run);
            work();
        }

        /** Long enough for anything that is due, and for the backoff after a failure. */
        void work() {
            for (int i = 0; i < 4; i++) {
                nanos += Duration.ofHours(1).toNanos();
                leaderWork.tick(nanos);
            }
        }

        void write(int entries) {
            source.write(entries);
            work();
        }
    }

    @BeforeAll
    static void printSeed() {
        System.out.println("backups: -Dseed=" + SEED);
    }

    Recovery.Recovered recover(RestorePoint goal) throws IOException {
        return Recovery.recover(files, goal, AllCommands.TABLE, ProgressListener.NONE, _ -> false, scratch());
    }

    RecoveredSleepers.Scratch scratch() {
        return new RecoveredSleepers.Scratch(folder.resolve("scratch"), residentBytesMax, true);
    }

    void recovers(RestorePoint goal, History expected, long index) throws IOException {
        Recovery.Recovered recovered = recover(goal);
        assertThat(recovered.index()).isEqualTo(index);
        assertThat(recovered.state().digest().toString())
                .isEqualTo(recovered.digest())
                .isEqualTo(expected.digestAt(index));
    }

    void refuses(RestorePoint goal, String args) {
        assertThatThrownBy(() -> recover(goal))
                .isInstanceOf(UnusableException.class)
                .hasMessageContaining(args);
    }

    static RestorePoint at(long millis) {
        return RestorePoint.ofTime(Instant.ofEpochMilli(millis));
    }

    List<Inventory.Coverage> reaches() throws IOException {
        return Inventory.read(files).coverages();
    }

    List<Path> named(String part) throws IOException {
        return target.list("shop/").stream()
                .filter(name -> name.contains(part))
                .sorted()
                .map(folder.resolve("shop")::resolve)
                .toList();
    }
}
