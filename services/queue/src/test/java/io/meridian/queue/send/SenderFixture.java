// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.queue.model.Target;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.destination.ClusterPorts;
import io.meridian.queue.destination.DestinationRules;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A sender with a fake resolver, which may reach only loopback. Change the settings before the first send. */
final class SenderFixture implements AfterEachCallback {
    static final SigningKeys KEYS = new SigningKeys("sig_" + "current".repeat(4), "sig_" + "next".repeat(7));
    static final Claim CLAIM = new Claim(1, 7);

    final Map<String, List<InetAddress>> names = new ConcurrentHashMap<>();
    List<String> rules = DestinationRules.LOOPBACK_ONLY;
    List<X509Certificate> authorities = List.of();
    boolean signsStandardWebhooks;
    boolean followsRedirects;
    int connectMillis = 30_000;
    long stallMillis = 60_000;
    long drainMillis = 60_000;
    long idleMillis = 60_000;
    long responseBytes = 64 << 20;
    volatile ClusterPorts cluster = ClusterPorts.NONE;

    private final List<ScriptedReceiver> receivers = new ArrayList<>();
    private @Nullable Sender sender;

    static MessageSpec message(String url) {
        return MessageSpec.of(Target.of(url), Bytes.of("Hello"));
    }

    static Delivery delivery(MessageSpec spec, int retried, boolean needsResponseBody) {
        return new Delivery(
                CLAIM,
                new Message(1, 2, 0, 0, 0, spec),
                retried,
                spec.target().headers(),
                List.of(),
                spec.body().length(),
                spec::body,
                needsResponseBody);
    }

    static Attempt await(PendingAttempt pending) {
        Attempt attempt = pending.attempt().orTimeout(60, TimeUnit.SECONDS).join();
        pending.release();
        return attempt;
    }

    ScriptedReceiver receiver(ScriptedReceiver.Script script) throws IOException {
        return receiver(ServerSocketFactory.getDefault(), script);
    }

    ScriptedReceiver receiver(ServerSocketFactory factory, ScriptedReceiver.Script script) throws IOException {
        receivers.add(new ScriptedReceiver(factory, script));
        return receivers.getLast();
    }

    Sender sender() {
        if (sender == null) {
            sender = new Sender(
                    (address, port) -> cluster.contains(address, port),
                    System::currentTimeMillis,
                    new SenderSettings(
                            this::resolve,
                            authorities,
                            connectMillis,
                            stallMillis,
                            drainMillis,
                            idleMillis,
                            responseBytes),
                    NodeBudget.ofHeap(1L << 34),
                    NodeClock.ofSystem());
        }
        return sender;
    }

    private List<InetAddress> resolve(String name) throws UnknownHostException {
        List<InetAddress> addresses = names.get(name);
        if (addresses == null) {
            throw new UnknownHostException(name);
        }
        return addresses;
    }

    PendingAttempt start(String database, Delivery delivery) {
        QueuePolicy policy =
                new QueuePolicy(QueueLimits.INITIAL, rules, Optional.empty(), signsStandardWebhooks, followsRedirects);
        return sender().send(database, delivery, KEYS, policy);
    }

    Attempt send(Delivery delivery) {
        return await(start("main", delivery));
    }

    /** Sends a message, and keeps the whole response. */
    Attempt send(MessageSpec spec) {
        return send(delivery(spec, 0, true));
    }

    Attempt send(String url) {
        return send(message(url));
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        sender().close();
        for (ScriptedReceiver receiver : receivers) {
            receiver.close();
        }
    }
}
