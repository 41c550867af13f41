// SPDX-License-Identifier: Apache-2.0
package io.meridian.state;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.part.PartSpec;
import io.meridian.engine.part.TablePart;
import io.meridian.engine.part.ValuePart;
import io.meridian.testkit.ReferencePage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keeps {@link StateTable} and {@link SpecificPlace} in sync with the engine, and the manual with the table. */
final class StateTableTest {
    @Test
    void everyRegisteredPartIsCovered() {
        StateTable.assertCoversEveryPart(AllCommands.TABLE);
    }

    @ParameterizedTest
    @EnumSource
    void everyPartSaysWhatHappensToItWhereTheCodeIsSpecific(SpecificPlace place) {
        place.assertCoversEveryPart(AllCommands.TABLE);
    }

    private static final class Visits extends ValuePart<Long> implements TablePart {
        Visits(PartContext group) {
            super(
                    group,
                    PartSpec.of("visits", PartSpec.Scope.MAIN_GROUP, 40).movedAs(40),
                    FeatureLevels.LEVEL_4,
                    0L,
                    ByteReader::varint,
                    (count, out) -> out.varint(count));
        }

        @Override
        public int firstTag() {
            return 240;
        }

        @Override
        public int lastTag() {
            return 240;
        }
    }

    private static CommandTable withVisits() {
        List<DatabasePart.Factory> parts = new ArrayList<>(AllCommands.PARTS);
        parts.add(Visits::new);
        return new CommandTable(AllCommands.TABLE.commands(), FeatureLevels.KNOWN, AllCommands.VALUES, parts);
    }

    @Test
    void aPartThatNoKindFillsIsReported() {
        assertThatThrownBy(() -> StateTable.assertCoversEveryPart(withVisits())).hasMessageContaining("visits");
    }

    @ParameterizedTest
    @EnumSource
    void aPartThatHasSaidNothingIsReported(SpecificPlace place) {
        assertThatThrownBy(() -> place.assertCoversEveryPart(withVisits()))
                .hasMessageContainingAll("visits", place.name());
    }

    @Test
    void thePageIsUpToDate() throws IOException {
        ReferencePage.check("what-survives.md", StateTable.page());
    }
}
