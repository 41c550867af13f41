// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.common;

import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.SigningKeys;
import java.util.List;
import java.util.Optional;

/**
 * What the operator has set for one database's queue.
 *
 * @param allowedDestinations the rules that allow destinations with non-public addresses
 * @param configuredKeys the first signing keys, if they must not be random
 * @param signsStandardWebhooks whether deliveries also have the signature of Standard Webhooks
 * @param followsRedirects whether 307 and 308 are followed for messages that do not say
 */
public record QueuePolicy(
        QueueLimits limits,
        List<String> allowedDestinations,
        Optional<SigningKeys> configuredKeys,
        boolean signsStandardWebhooks,
        boolean followsRedirects) {
    public static final QueuePolicy DEFAULT =
            new QueuePolicy(QueueLimits.INITIAL, List.of(), Optional.empty(), false, false);

    /** The keys for a database that has none yet. */
    public SigningKeys initialKeys() {
        return configuredKeys.orElseGet(() -> new SigningKeys(RandomKeys.next(), RandomKeys.next()));
    }
}
