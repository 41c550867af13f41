// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CasingTest {
    /** Sigmas, letters that grow, marks, format characters, digits, punctuation, other scripts and surrogate pairs. */
    private static final int[] UNUSUAL =
            ("\u03a3\u03a3\u03a3\u03a3\u0391aA\u0130\u00df\u0149\u0390\ufb03\u01c5\u0301\u0345"
                            + "\u00ad\u200d12 .,'-_$%\n\u02b0\u00aa\u2160\u24b6\u05d0\u3042\u4e00\u0964"
                            + "\ud801\udc00\ud801\udc28\ud83d\ude00\ud840\udc00\ud835\udfce")
                    .codePoints()
                    .toArray();

    @Test
    void randomTextsAreConvertedAsByTheJdk() {
        long seed = Long.getLong("seed", System.nanoTime());
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < 20_000; round++) {
            int[] letters = random.ints(random.nextInt(round % 20 == 0 ? 200 : 8), 0, UNUSUAL.length)
                    .map(index -> UNUSUAL[index])
                    .toArray();
            String text = new String(letters, 0, letters.length);

            assertThat(Casing.lower(text))
                    .as(() -> "seed " + seed + ": "
                            + text.codePoints().mapToObj(Integer::toHexString).toList())
                    .isEqualTo(text.toLowerCase(Locale.ROOT));
            assertThat(Casing.upper(text)).as("seed %d", seed).isEqualTo(text.toUpperCase(Locale.ROOT));
        }
    }

    @Test
    void everyCharacterDecidesAFinalSigmaAsInTheJdk() {
        for (char other = 0; other < 0x3000; other++) {
            String text = other + "\u03a3 A\u03a3" + other;

            assertThat(Casing.lower(text)).as("U+%04X", (int) other).isEqualTo(text.toLowerCase(Locale.ROOT));
        }
    }

    /** The JDK allocates a new result for each letter that grows, and a word iterator for each sigma. */
    @ParameterizedTest
    @ValueSource(strings = {"\u0130", "\u00df", "\u0390", "\ufb03", "\u03a3", "\u03a3\u0301", "\u0130\u03a3"})
    void allocationIsProportionalToTheText(String unit) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        String text = unit.repeat(50_000);
        long before = threads.getCurrentThreadAllocatedBytes();

        int length = Casing.lower(text).length() + Casing.upper(text).length();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(200L * length);
    }
}
