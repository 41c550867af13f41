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

class AuxiliaryStateTest {
    private static final Bytes DIGEST = Bytes.of("digest");
    private static final Bytes NAME = Bytes.of("anna");
    private static final int LAST = GroupKeys.DATABASES_MAX - 1;

    private final AuxiliaryState auxiliary = new GroupKeys(1).auxiliary();

    @Test
    void eachDatabaseIsRestoredAsItWasWhenFrozen() {
        auxiliary.scriptsToChange(0).load(DIGEST, Bytes.of("return 0"));
        auxiliary.scriptsToChange(LAST).load(DIGEST, Bytes.of("return 1"));
        auxiliary.usersToChange(LAST).put(NAME, AclUser.NEW, Map.of());
        ByteWriter out = new ByteWriter(64);
        auxiliary.usageToChange(LAST).report(NAME, 1, new UsageByDay.Amounts(1, 2, 3, 4, 5, 0, 0), 6);
        var frozen = auxiliary.frozen();
        auxiliary.scriptsToChange(0).clear();
        auxiliary.usersToChange(0).put(NAME, AclUser.NEW, Map.of());
        frozen.accept(out);

        AuxiliaryState copy = new GroupKeys(1).auxiliary();
        copy.readFrom(new ByteReader(out.toBytes()));

        assertThat(copy.scripts(0).find(DIGEST)).hasValue(Bytes.of("return 0"));
        assertThat(copy.scripts(LAST).find(DIGEST)).hasValue(Bytes.of("return 1"));
        assertThat(copy.users(0).isEmpty()).isTrue();
        assertThat(copy.usage(0).days()).isEmpty();
        assertThat(copy.usage(LAST).on(6).writes()).isEqualTo(2);
        assertThat(copy.users(LAST).find(NAME, Map.of())).isPresent();
    }

    @Test
    void anUnknownKindIsRejected() {
        Bytes unknown = Bytes.of(new byte[] {99, 0, 0});

        assertThatThrownBy(() -> auxiliary.readFrom(new ByteReader(unknown))).isInstanceOf(CorruptBytesException.class);
    }
}
