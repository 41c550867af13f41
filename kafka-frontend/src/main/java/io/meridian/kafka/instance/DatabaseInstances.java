// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.instance.ConsumerInstance;
import io.meridian.engine.topic.instance.ConsumerInstance.Name;
import io.meridian.engine.topic.instance.InstanceOperations.ReadInstance;
import io.meridian.engine.topic.instance.InstanceOperations.ReadInstances;
import io.meridian.kafka.group.InternalGroupClient;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.kafka.leader.Leadership;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;

/** Finds and starts the instances of a database that this node leads. Thread-safe; blocks. */
public final class DatabaseInstances {
    private static final String CLIENT_ID = "rest";

    private final LeaderServices leaders;
    private final Leadership leadership;
    private final RunningInstances running;

    DatabaseInstances(LeaderServices leaders, Leadership leadership, RunningInstances running) {
        this.leaders = leaders;
        this.leadership = leadership;
        this.running = running;
    }

    Optional<InstanceRunner> find(Name name) {
        resume();
        return running.find(leadership.database(), name)
                .or(() -> leadership.run(new ReadInstance(name)).map(this::start));
    }

    InstanceRunner require(Name name) {
        return find(name).orElseThrow(() -> Errors.UNKNOWN_MEMBER_ID.exception("the consumer instance does not exist"));
    }

    /** Finds or creates an instance. */
    InstanceRunner open(Name name, ConsumerInstance.Settings settings) {
        return find(name).orElseGet(() -> start(new ConsumerInstance(name, settings, List.of(), List.of())));
    }

    List<ConsumerInstance> list() {
        resume();
        return leadership.run(new ReadInstances());
    }

    /** Starts the instances that an earlier leader has saved, so that idle ones stay in their groups. */
    private void resume() {
        if (running.hasAny(leadership.database())) {
            return;
        }
        try {
            leadership.run(new ReadInstances()).forEach(this::start);
        } catch (PolicyViolationException _) {
            // This node has no room for the rest. Each gets that error when it is called.
        }
    }

    private InstanceRunner start(ConsumerInstance saved) {
        return running.start(
                leadership.database(),
                saved.name(),
                () -> new InstanceRunner(leadership, running, saved, memberFor(saved.name())));
    }

    GroupMember memberFor(Name name) {
        return new GroupMember(new InternalGroupClient(leaders, leadership.database(), CLIENT_ID), name);
    }
}
