// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class CompactedEntriesTest {
    private static final LogId OLDEST = new LogId(10, 3);

    private static AppendEntriesRequest after(long index, long term, String... entries) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(9)
                .setCommittedIndex(20)
                .setPrevLogIndex(index)
                .setPrevLogTerm(term)
                .setData(ByteString.copyFromUtf8(String.join("", entries)));
        for (String entry : entries) {
            request.addEntries(EntryMeta.newBuilder()
                    .setTerm(term)
                    .setType(EntryType.ENTRY_TYPE_DATA)
                    .setDataLen(entry.length()));
        }
        return request.build();
    }

    @Test
    void onlyTheEntriesAfterTheOldestRemain() {
        assertThat(CompactedEntries.skip(after(8, 3, "nine", "ten", "eleven"), OLDEST))
                .contains(after(10, 3, "eleven"));
        assertThat(CompactedEntries.skip(after(9, 3, "ten"), OLDEST)).contains(after(10, 3));
        assertThat(CompactedEntries.skip(after(4, 2, "five"), OLDEST)).contains(after(10, 3));
        assertThat(CompactedEntries.skip(after(4, 2), OLDEST)).contains(after(10, 3));
    }

    @Test
    void aTrueMismatchStaysOne() {
        assertThat(CompactedEntries.skip(after(10, 2, "eleven"), OLDEST)).isEmpty();
        assertThat(CompactedEntries.skip(after(9, 2, "ten", "eleven"), OLDEST)).isEmpty();
        assertThat(CompactedEntries.skip(after(4, 4), OLDEST)).isEmpty();
    }
}
