// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.BackgroundThread;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.proto.DatabaseRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * What this node's replicas know better than its copy of the records: that copy is stale if the node was down while the
 * metadata group last had a leader, and incomplete right after a failover or a restore. Thread-safe.
 */
final class ReplicaRecords implements AutoCloseable {
    /** Each scan visits all of a group's copies, so the changes of this long share one. */
    private static final Duration SCAN_DELAY = Duration.ofMillis(200);

    private final GroupCalls groups;
    private final DatabaseRecords records;
    private final Consumer<Set<Integer>> listener;
    private final BackgroundThread thread = new BackgroundThread("record-copies");
    private final Runnable scanSoon = thread.coalesced(this::scan, SCAN_DELAY);
    private final Runnable scanNow = thread.coalesced(this::scan, Duration.ZERO);
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();

    /** One local replica, and the result of its last scan. */
    private static final class Watch {
        final Replica replica;
        volatile Runnable unwatch = () -> {};
        volatile boolean isDue = true;
        volatile Map<Integer, DatabaseRecord> ahead = Map.of();
        // Never modified.
        volatile BitSet dropped = new BitSet();

        Watch(Replica replica) {
            this.replica = replica;
        }

        boolean canBeScanned() {
            return isDue && replica.isReadable() && GroupCalls.hasLevel(replica);
        }
    }

    /** @param listener receives the ids whose copies may have changed */
    ReplicaRecords(GroupCalls groups, DatabaseRecords records, Consumer<Set<Integer>> listener) {
        this.groups = groups;
        this.records = records;
        this.listener = listener;
    }

    /** Follows the node's replicas as they come and go. Does not block. */
    synchronized void tick() {
        List<GroupView> views = groups.views();
        for (Watch gone : watches.values().stream()
                .filter(watch -> !views.contains(watch.replica))
                .toList()) {
            gone.unwatch.run();
            watches.remove(gone.replica.group());
            var _ = thread.schedule(() -> listener.accept(gone.ahead.keySet()), 0);
        }
        for (GroupView view : views) {
            if (view instanceof Replica own && !watches.containsKey(own.group())) {
                Watch watch = new Watch(own);
                watches.put(own.group(), watch);
                watch.unwatch = own.whenChanged(OpenDatabases.SYSTEM_ID, AclUsers.NUMBER, OpenDatabases.CHANGED, () -> {
                    watch.isDue = true;
                    scanSoon.run();
                });
            }
        }
        if (watches.values().stream().anyMatch(Watch::canBeScanned)) {
            scanNow.run();
        }
    }

    /** Scans all replicas again, because the records may have gone back in time. */
    void rescan() {
        watches.values().forEach(watch -> watch.isDue = true);
        scanNow.run();
    }

    private void scan() {
        watches.values().stream().filter(Watch::canBeScanned).forEach(this::scan);
    }

    private void scan(Watch watch) {
        watch.isDue = false;
        List<Map.Entry<Integer, DatabaseCopy>> all = new ArrayList<>();
        BitSet dropped = new BitSet();
        Command.Query query = keys -> {
            keys.databases().forEach((copy, id) -> all.add(Map.entry(id, copy)));
            dropped.or(keys.databases().dropped());
            return Reply.OK;
        };
        if (!Reply.OK.equals(watch.replica.read(OpenDatabases.SYSTEM_ID, 0, query.answering()))) {
            watch.isDue = true;
            return;
        }
        Map<Integer, DatabaseRecord> ahead = new HashMap<>();
        for (Map.Entry<Integer, DatabaseCopy> held : all) {
            if (isAhead(held.getKey(), held.getValue())) {
                ahead.put(held.getKey(), RecordRules.recordOf(held.getValue()));
            }
        }
        Set<Integer> changed = new TreeSet<>(watch.ahead.keySet());
        changed.addAll(ahead.keySet());
        BitSet flipped = new BitSet();
        flipped.or(dropped);
        flipped.xor(watch.dropped);
        flipped.stream().filter(id -> !records.isGone(id)).forEach(changed::add);
        watch.ahead = ahead;
        watch.dropped = dropped;
        listener.accept(changed);
    }

    private boolean isAhead(int id, DatabaseCopy copy) {
        DatabaseRecord record = records.find(id).orElse(null);
        return record == null
                ? !records.isGone(id)
                : copy.revision() > record.getRevision() || copy.tokenGeneration() > record.getTokenGeneration();
    }

    boolean isDropped(int id) {
        for (Watch watch : watches.values()) {
            if (id >= 0 && watch.dropped.get(id)) {
                return true;
            }
        }
        return false;
    }

    /** The copies that were ahead of the record at the last scan. */
    List<DatabaseRecord> aheadOf(int id) {
        List<DatabaseRecord> copies = new ArrayList<>();
        for (Watch watch : watches.values()) {
            DatabaseRecord copy = watch.ahead.get(id);
            if (copy != null) {
                copies.add(copy);
            }
        }
        return copies;
    }

    @Override
    public void close() {
        thread.close();
        watches.values().forEach(watch -> watch.unwatch.run());
    }
}
