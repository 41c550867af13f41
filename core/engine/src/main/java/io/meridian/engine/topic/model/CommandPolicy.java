// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import java.util.Optional;

/**
 * The operator's settings that apply to the TOPIC commands. The client's node attaches them to each command or script,
 * because the nodes' configurations may differ.
 *
 * @param createdPartitions of a topic that is created automatically; 0 if none is
 * @param defaults see {@link TopicDefaults#unlessKafkas}
 */
public record CommandPolicy(TopicLimits limits, int createdPartitions, Optional<TopicDefaults> defaults) {
    /** Is not attached, so that most scripts carry nothing. Changing it needs a feature level. */
    public static final CommandPolicy DEFAULT = new CommandPolicy(TopicLimits.DEFAULT, 1);

    private static final Codec<CommandPolicy> CODEC = Codec.of(CommandPolicy.class);

    public CommandPolicy(TopicLimits limits, int createdPartitions) {
        this(limits, createdPartitions, Optional.empty());
    }

    public static CommandPolicy of(Bytes attachment) {
        return attachment.isEmpty() ? DEFAULT : CODEC.decode(attachment);
    }

    public Bytes attachment() {
        return equals(DEFAULT) ? Bytes.EMPTY : CODEC.encode(this);
    }
}
