// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.router.tracking.ChangeInterests;
import java.util.function.Consumer;

/**
 * Selects the changes that a replica reports to this node: those that subscribers and tracking clients need, and all
 * changes of a database that has {@code notify-keyspace-events} set. Safe for any thread.
 */
public record NotificationInterest(
        ChangeInterests interests, NotificationFilter events, Consumer<Effects.Change> keyMisses)
        implements Effects.Interest {
    @Override
    public boolean wantsAny(int database) {
        return interests.wantsAny(database) || events.isExplicit(database);
    }

    @Override
    public boolean wantsExpiries(int database) {
        return interests.wantsExpiries(database) || events.isExplicit(database);
    }

    @Override
    public boolean wantsAll(int database) {
        return interests.wantsAll(database) || events.isExplicit(database);
    }

    @Override
    public boolean wantsKey(Effects.Name key) {
        return interests.wantsKey(key);
    }

    @Override
    public boolean isOptedIn(int database, KeyEvent event) {
        // A node without a replica receives all changes, and applies its own filter.
        return events.isEnabled(database, event) || (event == KeyEvent.NEW && interests.isNeededDownstream(database));
    }

    @Override
    public void keyMissed(Effects.Change miss) {
        keyMisses.accept(miss);
    }
}
