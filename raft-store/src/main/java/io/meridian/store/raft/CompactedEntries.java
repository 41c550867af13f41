// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.List;
import java.util.Optional;

/**
 * Lets a replica accept a request that begins in the compacted part of its log.
 *
 * <p>A leader sends one if acknowledgements were lost. JRaft rejects it, so the leader goes further back, offers an
 * outdated snapshot, and starts over. But compacted entries are committed, and so match any leader's (Raft §5.4).
 */
final class CompactedEntries {
    private CompactedEntries() {}

    /**
     * The request without its entries up to the given one; empty if it begins later, or belongs to another history.
     *
     * @param oldest the first entry whose term the replica knows, which must be committed
     */
    static Optional<AppendEntriesRequest> skip(AppendEntriesRequest request, LogId oldest) {
        long distance = oldest.getIndex() - request.getPrevLogIndex();
        if (distance <= 0) {
            return Optional.empty();
        }
        List<EntryMeta> all = request.getEntriesList();
        List<EntryMeta> skipped = all.subList(0, (int) Math.min(distance, all.size()));
        long term =
                skipped.isEmpty() ? request.getPrevLogTerm() : skipped.getLast().getTerm();
        if (skipped.size() == distance ? term != oldest.getTerm() : term > oldest.getTerm()) {
            return Optional.empty();
        }
        int bytes = Math.toIntExact(
                skipped.stream().mapToLong(EntryMeta::getDataLen).sum());
        return Optional.of(request.toBuilder()
                .setPrevLogIndex(oldest.getIndex())
                .setPrevLogTerm(oldest.getTerm())
                .clearEntries()
                .addAllEntries(all.subList(skipped.size(), all.size()))
                .setData(request.getData().substring(bytes))
                .build());
    }
}
