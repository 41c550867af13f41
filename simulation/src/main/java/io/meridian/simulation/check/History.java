// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.chaos.history.Recorder;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What the clients were told, and the events that weaken the guarantees. */
public final class History {
    private static final int OPERATIONS_MAX = 100_000;

    private final Recorder recorder;
    private final List<Write> writes = new ArrayList<>();
    private final List<List<String>> transactions = new ArrayList<>();
    private final Set<String> confirmed = new HashSet<>();
    private final List<Restore> restores = new ArrayList<>();
    private int values;
    private int sessions;
    private int failovers;
    private int clusterRestores;
    private boolean mayLoseConfirmed;

    public History(Scheduler scheduler) {
        this.recorder = new Recorder(scheduler::nowNanos, OPERATIONS_MAX);
    }

    /** The reads and writes of keys, for the checks of the chaos tests. */
    public Recorder recorder() {
        return recorder;
    }

    /** A value that is no part of another, so that it can be searched for in files. */
    public String nextValue() {
        return "(w" + ++values + ")";
    }

    public int nextSession() {
        return ++sessions;
    }

    public void add(Write write) {
        writes.add(write);
    }

    /** Records the values that one transaction has written. */
    public void addTransaction(List<String> written) {
        transactions.add(written);
    }

    List<List<String>> transactions() {
        return transactions;
    }

    /** Records that WAITAOF has counted all regions after this value was written. */
    public void confirm(String value) {
        confirmed.add(value);
    }

    boolean isConfirmed(Write write) {
        return confirmed.contains(write.value());
    }

    List<Write> writesTo(Database database) {
        return writes.stream()
                .filter(write -> write.database().equals(database))
                .toList();
    }

    public long acknowledgedWrites() {
        return writes.stream().filter(Write::isAcknowledged).count();
    }

    /** Records that a failover may begin. */
    public void beginFailover() {
        restores.forEach(Restore::reopen);
        mayLoseConfirmed |= ++failovers > 1;
    }

    /** Records that a failover has met a second fault, so that it may lose even what all regions had. */
    public void degradeFailover() {
        mayLoseConfirmed = true;
    }

    public int failovers() {
        return failovers;
    }

    public boolean hasFailover() {
        return failovers > 0;
    }

    /** Whether a failover may have lost confirmed writes and revocations. */
    public boolean mayLoseConfirmed() {
        return mayLoseConfirmed;
    }

    public void add(Restore restore) {
        restores.add(restore);
    }

    public void addClusterRestore(Restore restore) {
        restores.forEach(Restore::reopen);
        restores.add(restore);
        clusterRestores++;
    }

    public void remove(Restore refused) {
        restores.remove(refused);
    }

    public int clusterRestores() {
        return clusterRestores;
    }

    List<Restore> restoresOf(Database database) {
        return restores.stream().filter(restore -> restore.covers(database)).toList();
    }

    /** Whether all groups still have their first history. */
    boolean isUnbroken() {
        return failovers == 0 && clusterRestores == 0;
    }
}
