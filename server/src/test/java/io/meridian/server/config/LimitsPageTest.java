// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.ReferencePage;
import io.meridian.testkit.SourceTree;
import io.meridian.testkit.Sources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/limits.md in sync with the limits that the code declares. {@code -Ddocs.update} rewrites it. */
final class LimitsPageTest {
    private static final List<Path> SOURCES = Sources.ofProduct();
    private static final List<DeclaredLimit> LIMITS =
            SOURCES.stream().flatMap(DeclaredLimit::allIn).toList();
    private static final LimitValues VALUES = new LimitValues(SOURCES);
    private static final Path EXAMPLE =
            SourceTree.ROOT.resolve("server/src/main/java/io/meridian/server/config/Limits.java");

    /** What may contain digits: values, code, links, estimates, the numerator of a share, and names. */
    private static final Pattern NOT_A_COPY = Pattern.compile(
            "\\{[^}]*}|`[^`]*`|]\\([^)]*\\)|about [0-9.,]+|level [0-9]|0(\\.[0-9]+){2}|1/|HTTP/[0-9.]+|[A-Za-z]+[0-9]+");

    private static final Pattern HTTP_STATUS = Pattern.compile("\\b([45][0-9]{2}|2xx)\\b");
    private static final Pattern QUOTA = Pattern.compile("requireQuota\\(\\s*\"(\\w+)\"");

    @Test
    void pageMatchesTheDeclaredLimits() throws IOException {
        ReferencePage.check("limits.md", new LimitsPage(LIMITS, VALUES).markdown());
    }

    @Test
    void everyLimitHasASectionAndEverySectionHasLimits() {
        assertThat(LIMITS.stream().map(DeclaredLimit::section).distinct())
                .containsExactlyInAnyOrderElementsOf(LimitsPage.sectionKeys());
    }

    @Test
    void noLimitIsDeclaredTwice() {
        assertThat(LIMITS)
                .extracting(limit -> limit.section() + ": " + limit.subject())
                .doesNotHaveDuplicates();
    }

    @Test
    void declarationsNameTheirConstantsInsteadOfCopyingTheValues() {
        assertThat(LIMITS).allSatisfy(limit -> {
            String beyond = HTTP_STATUS.matcher(limit.beyond()).replaceAll("");
            String text = String.join(" | ", limit.subject(), limit.limit(), beyond);
            assertThat(NOT_A_COPY.matcher(text).replaceAll("")).doesNotContainPattern("[0-9]");
        });
    }

    @Test
    void everyQuotaThatTheQueueNamesInAnErrorIsDeclared() {
        List<String> quotas = SOURCES.stream()
                .flatMap(source -> QUOTA.matcher(Sources.read(source)).results())
                .map(call -> call.group(1))
                .distinct()
                .toList();

        assertThat(quotas)
                .contains("maxMessageSize", "maxDelay")
                .allSatisfy(quota -> assertThat(LIMITS)
                        .as(quota)
                        .anyMatch(limit -> limit.beyond().contains("412 `" + quota + "`")));
    }

    @Test
    void valuesAppearWithTheirUnits() {
        assertThat(VALUES.fill(EXAMPLE, "{COMMAND_BYTES_MAX}, {COMMAND_BYTES_MAX / 4}, {HEAP_PER_BODY:bytes}"))
                .isEqualTo("70 MiB, 17,920 KiB, 24 bytes");
        assertThat(VALUES.fill(EXAMPLE, "{S3Target.SOCKET_TIMEOUT}, {NonceTable.WINDOW_SECONDS * 2}"))
                .isEqualTo("30 s, 2 minutes");
        assertThat(VALUES.fill(EXAMPLE, "{limits.key-bytes}, {databases.*.maxmemory}"))
                .isEqualTo("`limits.key-bytes` (32 KiB), `databases.<database>.maxmemory`");
    }

    @Test
    void aMistakeInADeclarationFails() {
        assertThatThrownBy(() -> VALUES.fill(EXAMPLE, "{GONE_MAX}")).hasMessageContaining("0 constants match");
        assertThatThrownBy(() -> VALUES.fill(EXAMPLE, "{limits.gone}")).hasMessageContaining("no setting");
        assertThatThrownBy(() -> DeclaredLimit.parse(EXAMPLE, "Limit (resp): Two | cells"))
                .hasMessageContaining("expected a paragraph");
    }
}
