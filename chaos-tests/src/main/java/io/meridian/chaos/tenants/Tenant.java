// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** What the clients know about one database. Thread-safe; the client that has claimed it sends its changes. */
final class Tenant {
    private final int number;
    private final AtomicBoolean isClaimed = new AtomicBoolean(true);
    private final AtomicInteger serial = new AtomicInteger();
    private final List<String> tokens = new CopyOnWriteArrayList<>();
    private final Set<String> homes = ConcurrentHashMap.newKeySet();
    private volatile String uuid = "";
    private volatile String token = "";
    private volatile boolean isLive;
    private volatile boolean isMoving;

    /** A new tenant is claimed by its creator. */
    Tenant(int number) {
        this.number = number;
    }

    /** The first label of a tenant's database. */
    static String labelOf(int number) {
        return "t" + number;
    }

    /** The prefix of every value that is written to a tenant's database. */
    static String markerOf(int number) {
        return labelOf(number) + ":";
    }

    int number() {
        return number;
    }

    /** A text that starts with the tenant's marker, and is never returned again. */
    String nextValue() {
        return markerOf(number) + serial.incrementAndGet();
    }

    boolean tryClaim() {
        return isClaimed.compareAndSet(false, true);
    }

    void release() {
        isClaimed.set(false);
    }

    /** Records that the database exists, with this token. */
    synchronized void found(String foundUuid, String foundToken) {
        uuid = foundUuid;
        token = foundToken;
        if (!tokens.contains(foundToken)) {
            tokens.add(foundToken);
        }
        isLive = true;
    }

    void gone() {
        isLive = false;
        isMoving = false;
    }

    boolean isLive() {
        return isLive;
    }

    /** Empty until the database has been found. */
    String uuid() {
        return uuid;
    }

    String token() {
        return token;
    }

    /** Every token that the database has been seen to have. */
    List<String> tokens() {
        return tokens;
    }

    /** Every home region that was requested. */
    Set<String> homes() {
        return homes;
    }

    boolean isMoving() {
        return isMoving;
    }

    void moving(boolean isPending) {
        isMoving = isPending;
    }
}
