// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.testing.HeapStorage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** A state whose sleeping databases have their files in a map. */
final class SleepingReplica {
    final Map<String, byte[]> files = new HashMap<>();
    final HeapStorage storage = new HeapStorage();
    GroupState state;

    /** How often a database was loaded. */
    int wakes;

    /** Runs whenever an entry would let readers in. */
    Runnable betweenCommands = () -> {};

    private final boolean wakesAhead;

    /** @param wakesAhead whether a database wakes before a command, as opposed to at its first access to a key */
    SleepingReplica(GroupState state, boolean wakesAhead) {
        this.state = state;
        this.wakesAhead = wakesAhead;
        connect();
    }

    private void connect() {
        state.coldValues().storage(storage);
        SleepFile.wakeFrom(state, this::open);
        state.readers(new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                betweenCommands.run();
                return work.get();
            }

            @Override
            public void admitWaiting() {
                betweenCommands.run();
            }

            @Override
            public void runUnlocked(Runnable work) {
                work.run();
                betweenCommands.run();
            }

            @Override
            public void wake(int database) {
                if (wakesAhead) {
                    SleepingReplica.this.wake(database);
                    betweenCommands.run();
                }
            }
        });
    }

    InputStream open(SleepingKeys stub) {
        wakes++;
        return new ByteArrayInputStream(Objects.requireNonNull(files.get(stub.fileName())));
    }

    boolean isAsleep(int database) {
        return state.residency().stubOf(database) != null;
    }

    /** Like a replica, it writes no new file for keys that have not changed since they woke. */
    boolean sleep(int database) {
        Residency.Departure departure = state.residency().beginSleep(database);
        SleepingKeys known = departure == null ? null : departure.file();
        if (departure != null && known != null) {
            return state.residency().finishSleep(departure, known);
        }
        ByteWriter file = new ByteWriter(256);
        return SleepFile.write(state, database, block -> file.raw(block.array(), block.offset(), block.length()))
                .map(stub -> {
                    files.put(stub.fileName(), file.toArray());
                    return stub;
                })
                .isPresent();
    }

    void wake(int database) {
        SleepingKeys stub = state.residency().stubOf(database);
        try {
            if (stub != null) {
                var _ = state.residency()
                        .finishWake(SleepFile.read(
                                open(stub),
                                stub,
                                state.residency(),
                                state.commands().values(),
                                Runnable::run));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Continues from a snapshot, with only the files that it names. */
    void restart() throws IOException {
        state = ColdValuesTest.load(ColdValuesTest.saveLinked(state), storage);
        files.keySet()
                .retainAll(state.residency().sleepers().stream()
                        .map(SleepingKeys::fileName)
                        .toList());
        connect();
    }
}
