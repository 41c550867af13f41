// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.meridian.store.wire.TransportCounters;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pushes the commit index to replicas immediately, instead of waiting for JRaft's next entries or heartbeat.
 *
 * <p>JRaft's heartbeat would not do: it covers only what the replica has acknowledged, so a remote replica would learn
 * of a commit one and a half round trips after the write. Here the commit index follows the entries on their ordered
 * stream, as an empty AppendEntries whose previous entry is the last one sent. The replica accepts it only if it has
 * that exact entry, and by Raft's log matching property it then has the leader's log up to there, so this is as safe as
 * JRaft's own. No reply is requested: terms and indexes in replies remain JRaft's concern.
 */
final class CommitPusher {
    /**
     * Sends a request to a node, after all earlier ones on the entries stream; returns false if it was not accepted.
     */
    @FunctionalInterface
    interface Sender {
        boolean send(String node, AppendEntriesRequest request);
    }

    /** The last entries sent to one replica of one group. */
    private static final class Tail {
        private long term;
        private String server = "";
        private String peer = "";
        private long lastIndex;
        private long lastTerm;
        private long sentCommit; // the commit index that the replica will know once everything sent has arrived
    }

    /** What this node, as leader, has sent to one group's replicas. */
    private static final class Group {
        private final String name;
        private final Map<String, Tail> tails = new ConcurrentHashMap<>();
        private volatile Commit commit = new Commit(0, 0);

        Group(String name) {
            this.name = name;
        }
    }

    private record Commit(long term, long index) {}

    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final Sender sender;
    private final TransportCounters counters;

    CommitPusher(Sender sender, TransportCounters counters) {
        this.sender = sender;
        this.counters = counters;
    }

    /** Records entries that were just sent to the node. For each replica, call it in sending order. */
    void sent(String node, AppendEntriesRequest request) {
        int count = request.getEntriesCount();
        if (count == 0) {
            return;
        }
        Group group = groups.computeIfAbsent(request.getGroupId(), Group::new);
        Tail tail = group.tails.computeIfAbsent(node, _ -> new Tail());
        synchronized (tail) {
            if (request.getTerm() != tail.term || !request.getPeerId().equals(tail.peer)) {
                tail.term = request.getTerm();
                tail.server = request.getServerId();
                tail.peer = request.getPeerId();
                tail.sentCommit = 0;
            }
            tail.lastIndex = request.getPrevLogIndex() + count;
            tail.lastTerm = request.getEntries(count - 1).getTerm();
            tail.sentCommit = Math.max(tail.sentCommit, Math.min(request.getCommittedIndex(), tail.lastIndex));
        }
        // The other replicas may have committed these entries, and the index may have been pushed, before they were
        // sent to this one. Not for a log's first entries: a replica with a different, older log rejects them only when
        // it writes them, and would have applied them by then.
        if (request.getPrevLogIndex() > 0 && pushTo(node, tail, group, group.commit)) {
            counters.commitPushes.increment();
        }
    }

    /** Forgets a node whose stream broke, because the last entries may not have arrived. */
    void forget(String node) {
        groups.values().forEach(group -> group.tails.remove(node));
    }

    /** Forgets a group that this node no longer has. */
    void forgetGroup(String group) {
        groups.remove(group);
    }

    int push(String name, long term, long committedIndex) {
        Group group = groups.get(name);
        if (group == null) {
            return 0;
        }
        Commit commit = new Commit(term, committedIndex);
        group.commit = commit; // before the tails are read, so that entries recorded meanwhile see it
        int pushed = 0;
        for (Map.Entry<String, Tail> entry : group.tails.entrySet()) {
            if (pushTo(entry.getKey(), entry.getValue(), group, commit)) {
                pushed++;
            }
        }
        counters.commitPushes.add(pushed);
        return pushed;
    }

    void push(String node, String name, long term, long committedIndex) {
        Group group = groups.get(name);
        Tail tail = group == null ? null : group.tails.get(node);
        if (group != null && tail != null && pushTo(node, tail, group, new Commit(term, committedIndex))) {
            counters.commitPushes.increment();
        }
    }

    private boolean pushTo(String node, Tail tail, Group group, Commit commit) {
        AppendEntriesRequest request;
        synchronized (tail) {
            long index = Math.min(commit.index(), tail.lastIndex);
            // A commit index from another term says nothing about entries sent in this one, which may have been
            // replaced.
            if (tail.term != commit.term() || index <= tail.sentCommit) {
                return false;
            }
            tail.sentCommit = index;
            request = AppendEntriesRequest.newBuilder()
                    .setGroupId(group.name)
                    .setServerId(tail.server)
                    .setPeerId(tail.peer)
                    .setTerm(tail.term)
                    .setPrevLogIndex(tail.lastIndex)
                    .setPrevLogTerm(tail.lastTerm)
                    .setCommittedIndex(index)
                    .build();
        }
        return sender.send(node, request);
    }
}
