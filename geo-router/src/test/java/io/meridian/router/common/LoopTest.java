// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

final class LoopTest {

    /** A link that breaks during a shutdown reports that to the calls of all loops, one after another. */
    @Test
    void aLateCallbackDoesNotFailItsCaller() {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        executor.close();
        Loop loop = new Loop(executor, 1);

        assertThatCode(() -> loop.run(() -> {})).doesNotThrowAnyException();
        assertThatThrownBy(() -> loop.runOrReject(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
