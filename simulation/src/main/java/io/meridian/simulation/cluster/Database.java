// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.simulation.plan.Step;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A database as its owner and its clients know it. */
public final class Database {
    /** The prefixes that steps place in other groups. */
    public static final String PREFIX = "eu:";

    public static final String OTHER_PREFIX = "us:";

    /** The lists that clients append to. */
    public static final List<String> KEYS = List.of("orders", "carts", PREFIX + "orders", OTHER_PREFIX + "orders");

    /** Those of them that are always in one group. */
    public static final List<String> MAIN_KEYS = KEYS.subList(0, 2);

    /** The list of the requests that are retried with an idempotency key. */
    public static final String RETRIED = "requests";

    /** The list of the values that have been written to a key of every type. */
    public static final String TYPED = "typed";

    public static final String TOPIC = "events";

    private final String label;
    private String name;
    private String uuid = "";
    private String token = "";
    private long idleUntilNanos;

    private Database(String label) {
        this.label = label;
        this.name = label;
    }

    /** The databases that a {@link Step} can name. Only the first exists initially. Clients may add others. */
    public static List<Database> all() {
        Database configured = new Database(Configuration.DATABASE);
        configured.token = Configuration.DATABASE_TOKEN;
        return new CopyOnWriteArrayList<>(List.of(configured, new Database("blog"), new Database("chat")));
    }

    /** A managed database that has yet to be created. No label may begin with another. */
    public static Database labelled(String label) {
        return new Database(label);
    }

    public String label() {
        return label;
    }

    /** The name for {@code admin} commands. */
    public String name() {
        return name;
    }

    public String uuid() {
        return uuid;
    }

    public String token() {
        return token;
    }

    public boolean isManaged() {
        return !label.equals(Configuration.DATABASE);
    }

    /** Whether it existed when its owner last looked. */
    public boolean exists() {
        return !token.isEmpty();
    }

    public void found(String fixedName, String id, String currentToken) {
        name = fixedName;
        uuid = id;
        token = currentToken;
    }

    public void gone() {
        token = "";
    }

    /** Makes its clients leave it alone until this time. */
    public void idleUntil(long nanos) {
        idleUntilNanos = nanos;
    }

    public boolean isIdle(long nowNanos) {
        return nowNanos < idleUntilNanos;
    }

    @Override
    public String toString() {
        return label;
    }
}
