// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.memory.MemoryAccount;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {
    private final MemoryAccount memory = new MemoryAccount();
    private final ScriptCache texts = new ScriptCache(memory, _ -> {});

    private static Bytes digest(int number) {
        return Bytes.of("digest " + number);
    }

    @Test
    void evalScriptsAreEvictedInLruOrder() {
        texts.load(digest(-1), Bytes.of("loaded"));
        for (int i = 0; i < 600; i++) {
            texts.use(digest(0), Bytes.of("often"));
            texts.use(digest(i), Bytes.of("text " + i));
        }

        assertThat(texts.find(digest(-1))).isPresent();
        assertThat(texts.find(digest(0))).hasValue(Bytes.of("often"));
        assertThat(texts.find(digest(100))).isEmpty();
        assertThat(texts.find(digest(101))).isPresent();
        assertThat(texts.find(digest(599))).isPresent();
    }

    @Test
    void scriptsStayWithinTheirSizeLimit() {
        Bytes tenMegabytes = Bytes.of(new byte[10 << 20]);
        texts.use(digest(1), tenMegabytes);
        texts.use(digest(2), tenMegabytes);
        assertThat(texts.find(digest(1))).isEmpty();

        texts.load(digest(3), tenMegabytes);
        assertThatThrownBy(() -> texts.load(digest(4), tenMegabytes)).isInstanceOf(CommandException.class);
        texts.clear();
        assertThat(memory.bytes()).isZero();
        texts.load(digest(4), tenMegabytes);
    }

    @Test
    void aCopyEvictsTheSameScriptsNext() {
        for (int i = 0; i < 500; i++) {
            texts.use(digest(i), Bytes.of("text " + i));
        }
        texts.load(digest(7), Bytes.of("text 7"));
        ByteWriter out = new ByteWriter(64);
        texts.frozen().writeTo(out);

        MemoryAccount memoryOfCopy = new MemoryAccount();
        ScriptCache copy = new ScriptCache(memoryOfCopy, _ -> {});
        copy.readFrom(new ByteReader(out.toBytes()));
        assertThat(memoryOfCopy.bytes()).isEqualTo(memory.bytes());
        copy.use(digest(500), Bytes.of("new"));
        copy.use(digest(501), Bytes.of("new"));

        assertThat(copy.find(digest(0))).isEmpty();
        assertThat(copy.find(digest(1))).isPresent();
        assertThat(copy.find(digest(7))).isPresent();
    }
}
