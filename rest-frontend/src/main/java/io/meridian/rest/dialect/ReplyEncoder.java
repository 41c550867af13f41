// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.dialect;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import java.util.List;
import java.util.Optional;

/** Builds the response body for one request's replies. What it adds to them counts towards the reply budgets. */
public interface ReplyEncoder {
    String contentType();

    /** The approximate size of the parts of the body that do not depend on the replies. */
    long fixedBytes();

    /** About how many bytes the body needs for the reply of the command at this index, beyond the reply's own size. */
    long addedBytes(int index, Reply reply);

    /** The error with which the request fails as a whole, instead of having its replies encoded. */
    default Optional<Reply.Failure> failureIn(List<Reply> replies) {
        return Optional.empty();
    }

    /** The internal command that takes back what earlier steps did, if the node has no room for the response. */
    default Optional<Args> undo() {
        return Optional.empty();
    }

    /** Encodes the replies, one per command. */
    byte[] encode(List<Reply> replies);
}
