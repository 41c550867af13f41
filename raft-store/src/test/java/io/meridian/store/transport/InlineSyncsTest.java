// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class InlineSyncsTest {
    private final InlineSyncs syncs = new InlineSyncs();

    private static AppendEntriesRequest entry(String group, int bytes) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(group)
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .setData(ByteString.copyFrom(new byte[bytes]))
                .buildPartial();
    }

    @Test
    void onlySmallRequestsAreSyncedInline() {
        assertThat(syncs.allows(entry("g", InlineSyncs.BYTES_MAX))).isTrue();
        assertThat(syncs.allows(entry("g", InlineSyncs.BYTES_MAX + 1))).isFalse();
    }

    @Test
    void groupsThatShareAStreamDoNotWaitForEachOthersSyncs() {
        assertThat(syncs.allows(entry("g", 1))).isTrue();
        assertThat(syncs.allows(entry("h", 1))).isFalse();

        for (int i = 0; i < InlineSyncs.SHARED_REQUESTS; i++) {
            assertThat(syncs.allows(entry("g", 1))).isFalse();
        }
        assertThat(syncs.allows(entry("g", 1))).isTrue();
    }
}
