// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.proto.AuditLine;
import io.meridian.proto.AuditRequest;
import io.meridian.router.audit.AuditEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecentAuditTest {
    private final RecentAudit audit = new RecentAudit("us-1");

    @Test
    void aFloodOfLoginsDisplacesOnlyOlderLogins() {
        audit.add(0, order("add-node"), 0);
        for (int i = 0; i <= RecentAudit.LINES_MAX; i++) {
            audit.add(i, AuditEvent.deniedLogin("", "10.0.0.7:1", "attempt " + i), 0);
        }

        assertThat(read("order", 10)).containsExactly("add-node");
        assertThat(read("login", Integer.MAX_VALUE))
                .hasSize(RecentAudit.LINES_MAX)
                .startsWith("attempt " + RecentAudit.LINES_MAX)
                .endsWith("attempt 1");
    }

    @Test
    void allKindsAreMergedInTheirOrderEvenIfTheClockGoesBack() {
        audit.add(30, order("first"), 0);
        audit.add(20, AuditEvent.deniedLogin("", "10.0.0.7:1", "second"), 0);
        audit.add(10, order("third"), 0);

        assertThat(read("", 2)).containsExactly("third", "second");
    }

    private static AuditEvent order(String what) {
        return new AuditEvent(AuditEvent.Kind.ORDER, "ada", "", "10.0.0.7:1", what, AuditEvent.Result.DONE, "");
    }

    private List<String> read(String kind, int limit) {
        return audit
                .read(AuditRequest.newBuilder().setKind(kind).setLimit(limit).build())
                .getLinesList()
                .stream()
                .map(AuditLine::getWhat)
                .toList();
    }
}
