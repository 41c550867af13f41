// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.database.UsageByDay;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CorePartsTest {
    private static final Bytes DIGEST = Bytes.of("digest");
    private static final Bytes NAME = Bytes.of("anna");
    private static final int LAST = GroupKeys.DATABASES_MAX - 1;

    private final GroupKeys keys = new GroupKeys(1);

    @Test
    void eachDatabaseIsRestoredAsItWasWhenFrozen() {
        keys.core().scripts().toChange(0).load(DIGEST, Bytes.of("return 0"));
        keys.core().scripts().toChange(LAST).load(DIGEST, Bytes.of("return 1"));
        keys.core().users().toChange(LAST).put(NAME, AclUser.NEW, Map.of());
        ByteWriter out = new ByteWriter(64);
        keys.core().usage().toChange(LAST).report(NAME, 1, new UsageByDay.Amounts(1, 2, 3, 4, 5, 0, 0), 6);
        var frozen = keys.parts().frozen();
        keys.core().scripts().toChange(0).clear();
        keys.core().users().toChange(0).put(NAME, AclUser.NEW, Map.of());
        frozen.accept(out);

        GroupKeys copy = new GroupKeys(1);
        copy.parts().readFrom(new ByteReader(out.toBytes()));

        assertThat(copy.core().scripts().of(0).find(DIGEST)).hasValue(Bytes.of("return 0"));
        assertThat(copy.core().scripts().of(LAST).find(DIGEST)).hasValue(Bytes.of("return 1"));
        assertThat(copy.core().users().of(0).isEmpty()).isTrue();
        assertThat(copy.core().usage().of(0).days()).isEmpty();
        assertThat(copy.core().usage().of(LAST).on(6).writes()).isEqualTo(2);
        assertThat(copy.core().users().of(LAST).find(NAME, Map.of())).isPresent();
    }

    @Test
    void anUnknownKindIsRejected() {
        Bytes unknown = Bytes.of(new byte[] {99, 0, 0});

        assertThatThrownBy(() -> keys.parts().readFrom(new ByteReader(unknown)))
                .isInstanceOf(CorruptBytesException.class);
    }
}
