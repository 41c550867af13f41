// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TablesTest {
    private static final Table<String> BEFORE = Table.of(7, String.class);
    private static final Table<String> WORDS = Table.of(8, String.class);
    private static final Table<String> AFTER = Table.of(9, String.class);

    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 1, FeatureLevels.LEVEL_3);

    TablesTest() {
        Tables tables = forMutation();
        tables.put(BEFORE, Key.of("z"), "before");
        tables.put(AFTER, Key.ROOT, "after");
        for (String name : List.of("b", "a", "ab")) {
            tables.put(WORDS, Key.of(name).then(300), name + 300);
            tables.put(WORDS, Key.of(name).then(2), name + 2);
        }
    }

    private Tables forMutation() {
        return new Tables(state.keyspace(0, 0, new EntryContext(1, 1, 1)).hiddenKeys());
    }

    private static List<String> values(Stream<Tables.Row<String>> rows) {
        return rows.map(Tables.Row::value).toList();
    }

    @Test
    void scansStayInTheirTableAndRange() {
        Tables tables = forMutation();
        Key from = Key.of("a").then(300);
        Key until = Key.of("b").then(2);

        assertThat(values(tables.rows(WORDS, Key.ROOT))).containsExactly("a2", "a300", "ab2", "ab300", "b2", "b300");
        assertThat(values(tables.rows(WORDS, Key.of("a")))).containsExactly("a2", "a300");
        assertThat(values(tables.ascending(WORDS, from, until))).containsExactly("a300", "ab2", "ab300");
        assertThat(values(tables.descending(WORDS, from, until))).containsExactly("ab300", "ab2", "a300");
        assertThat(values(tables.descending(WORDS, Key.ROOT, Key.ROOT.end()))).hasSize(6);
        assertThat(tables.first(WORDS, Key.of("c"))).isEmpty();
    }

    @Test
    void aScanSeesTheChangesMadeDuringIt() {
        Tables tables = forMutation();

        List<String> seen = values(tables.rows(WORDS, Key.ROOT).filter(row -> {
            tables.remove(WORDS, Key.of("ab").then(2));
            return tables.remove(WORDS, row.key());
        }));

        assertThat(seen).containsExactly("a2", "a300", "ab300", "b2", "b300");
        assertThat(tables.first(WORDS, Key.ROOT)).isEmpty();
    }

    @Test
    void rollBackRestoresRowsAndMemory() {
        long bytes = state.memoryBytes();
        Tables tables = forMutation();
        List<String> before = values(tables.rows(WORDS, Key.ROOT));
        tables.put(WORDS, Key.of("a").then(2), "x".repeat(10_000));
        tables.remove(WORDS, Key.of("a").then(2));
        tables.remove(WORDS, Key.of("b").then(2));
        tables.put(WORDS, Key.of("new"), "new");

        tables.rollBack();

        assertThat(values(tables.rows(WORDS, Key.ROOT))).isEqualTo(before);
        assertThat(state.memoryBytes()).isEqualTo(bytes);
    }

    @Test
    void aQueryCannotWrite() {
        Tables tables = new Tables(state.view(0, 0, 1, 0).hiddenKeys());

        assertThat(tables.find(AFTER, Key.ROOT)).contains("after");
        assertThatThrownBy(() -> tables.remove(AFTER, Key.ROOT)).isInstanceOf(IllegalStateException.class);
    }
}
