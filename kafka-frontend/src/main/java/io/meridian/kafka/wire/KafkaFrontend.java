// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.engine.command.Denial;
import io.meridian.engine.command.Spec;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Access;
import io.meridian.router.common.Frontend;

/** The router's rules for Kafka clients. */
final class KafkaFrontend implements Frontend {
    static final Frontend INSTANCE = new KafkaFrontend();

    private KafkaFrontend() {}

    @Override
    public Consistency defaultLevel(Access access) {
        return Consistency.SESSION;
    }

    @Override
    public boolean allowsAnonymous() {
        return true;
    }

    @Override
    public boolean disconnectsBlockedClients() {
        return true;
    }

    @Override
    public String denialLine(Denial denial, Spec command) {
        return denial.line();
    }
}
