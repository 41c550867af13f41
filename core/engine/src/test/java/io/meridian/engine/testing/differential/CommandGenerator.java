// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Map;

/** Generates random valid and invalid commands of one family. */
public interface CommandGenerator {
    /** The next command. Its result must not depend on when the test runs; see {@link Draw#farAwayFromNow}. */
    List<Bytes> next(Draw draw);

    /** The matchers for commands whose replies need not be equal, by upper-case command name. */
    default Map<String, ReplyMatcher> matchers() {
        return Map.of();
    }
}
