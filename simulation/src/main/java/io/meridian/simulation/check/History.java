// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.chaos.history.Recorder;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the clients were told, and the events that weaken the guarantees. */
public final class History {
    private static final int OPERATIONS_MAX = 100_000;

    private final Scheduler scheduler;
    private final Recorder recorder;
    private final Activities activities;
    private final List<Write> writes = new ArrayList<>();
    private final List<List<String>> transactions = new ArrayList<>();
    private final Set<String> confirmed = new HashSet<>();
    private final List<Restore> databaseRestores = new ArrayList<>();
    private final List<Restore> clusterRestores = new ArrayList<>();
    private final Set<String> exposed = new HashSet<>();
    // By the arguments of AUTH: when the revocation was acknowledged.
    private final Map<String, Long> revokedNanos = new HashMap<>();
    // When a group began a new epoch, or its data was replaced.
    private final List<Long> breaksNanos = new ArrayList<>();
    // By value: the login with which it was sent.
    private final Map<String, String> logins = new HashMap<>();
    private Optional<DurabilityWatch> durability = Optional.empty();
    private Optional<ReadWatch> reads = Optional.empty();
    private int values;
    private int sessions;
    private int failovers;
    private long firstFailoverNanos = Long.MAX_VALUE;
    private long replicatedUntilNanos;
    private boolean mayLoseConfirmed;

    public History(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.activities = new Activities(scheduler);
        this.recorder = new Recorder(scheduler::nowNanos, OPERATIONS_MAX);
    }

    /** The reads and writes of keys, for the checks of the chaos tests. */
    public Recorder recorder() {
        return recorder;
    }

    public Activities activities() {
        return activities;
    }

    /** A value that is no part of another, so that it can be searched for in files. */
    public String nextValue() {
        return "(w" + ++values + ")";
    }

    public int nextSession() {
        return ++sessions;
    }

    void reportTo(DurabilityWatch watch) {
        durability = Optional.of(watch);
    }

    void reportTo(ReadWatch watch) {
        reads = Optional.of(watch);
    }

    public ReadWatch reads() {
        return reads.orElseThrow();
    }

    public void add(Write write) {
        writes.add(write);
        if (write.isAcknowledged()) {
            durability.ifPresent(watch -> watch.acknowledged(write));
            reads.ifPresent(watch -> watch.acknowledged(write));
        }
    }

    /**
     * Records that the revocation of a login has been acknowledged.
     *
     * @param mark a text in the entries that it has written since it was requested
     */
    public void revoke(String login, String mark, long requestedNanos) {
        durability.ifPresent(watch -> watch.revoked(mark, requestedNanos));
        revokedNanos.putIfAbsent(login, scheduler.nowNanos());
    }

    /** Records the login with which a value was sent. */
    public void addLogin(String value, String login) {
        logins.put(value, login);
    }

    /** Whether the login of a write had been revoked by this time. Only a lost region may accept it after that. */
    boolean isUnauthorized(Write write, long nanos) {
        return isRevoked(logins.getOrDefault(write.value(), ""), nanos);
    }

    /** Whether a write that is sent with this login at this time must never be part of its database. */
    public boolean isRevoked(String login, long nanos) {
        return clusterRestores.isEmpty() && revokedNanos.getOrDefault(login, Long.MAX_VALUE) < nanos;
    }

    /** Records that some group's state may no longer follow from what clients have seen. */
    public void addBreak() {
        breaksNanos.add(scheduler.nowNanos());
    }

    public List<Long> breaksNanos() {
        return List.copyOf(breaksNanos);
    }

    /** Records the values that one transaction has written. */
    public void addTransaction(List<String> written) {
        transactions.add(written);
    }

    public List<List<String>> transactions() {
        return transactions;
    }

    /** Records that WAITAOF has counted all regions after this value was written. */
    public void confirm(String value, int otherRegions) {
        if (confirmed.add(value)) {
            durability.ifPresent(watch -> watch.confirmed(value, otherRegions));
        }
    }

    boolean isConfirmed(Write write) {
        return confirmed.contains(write.value());
    }

    public List<Write> writesTo(Database database) {
        return writes.stream()
                .filter(write -> write.database().equals(database))
                .toList();
    }

    public long acknowledgedWrites() {
        return writes.stream().filter(Write::isAcknowledged).count();
    }

    /** Records that all regions will get the writes so far before any fault begins. */
    public void markReplicated() {
        replicatedUntilNanos = scheduler.nowNanos();
    }

    /** The time up to which no failover has lost a write. */
    public long intactUntilNanos() {
        return hasFailover() ? replicatedUntilNanos : Long.MAX_VALUE;
    }

    /** Records that a database has been in a group that a failover may concern. */
    public void exposeToFailovers(Database database) {
        exposed.add(database.label());
    }

    /** When the first failover or restore of this database began; {@link Long#MAX_VALUE} if none has. */
    public long cutNanos(Database database) {
        return restoresOf(database).stream()
                .mapToLong(Restore::requestedNanos)
                .reduce(exposed.contains(database.label()) ? firstFailoverNanos : Long.MAX_VALUE, Math::min);
    }

    /** Records that a failover may begin. */
    public void beginFailover() {
        firstFailoverNanos = Math.min(firstFailoverNanos, scheduler.nowNanos());
        databaseRestores.forEach(restore -> restore.setCertain(false));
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
        databaseRestores.add(restore);
    }

    /** Records that a group has replaced a database's data with that of a backup. */
    void databaseRestored() {
        addBreak();
        databaseRestores.forEach(restore -> restore.applied(scheduler.nowNanos()));
    }

    public void addClusterRestore(Restore restore) {
        addBreak();
        databaseRestores.forEach(earlier -> earlier.setCertain(false));
        clusterRestores.add(restore);
    }

    /** Records that the operator continues without the keys that a restored cluster lacks. */
    public void acceptLoss(String database) {
        clusterRestores.forEach(restore -> restore.acceptLoss(database));
    }

    /** Whether a restore may have undone a replay. */
    boolean wasRestoredAfterFailover(Database database) {
        return restoresOf(database).stream().anyMatch(restore -> restore.wasAppliedAfter(firstFailoverNanos));
    }

    /** Whether a database was restored on only one side of the only failover. */
    boolean wasRestoredOnOneSide(Database database) {
        return failovers == 1
                && clusterRestores.isEmpty()
                && restoresOf(database).stream()
                        .anyMatch(restore -> restore.requestedNanos() > firstFailoverNanos
                                && restore.wasAppliedAfter(restore.requestedNanos()));
    }

    public void remove(Restore refused) {
        databaseRestores.remove(refused);
    }

    public int clusterRestores() {
        return clusterRestores.size();
    }

    List<Restore> restoresOf(Database database) {
        return Stream.concat(databaseRestores.stream(), clusterRestores.stream())
                .filter(restore -> restore.covers(database))
                .toList();
    }

    /** Whether all groups still have their first history. */
    public boolean isUnbroken() {
        return failovers == 0 && clusterRestores.isEmpty();
    }
}
