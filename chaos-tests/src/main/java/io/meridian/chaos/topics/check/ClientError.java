// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

/** An exception that faults may cause, by its class. The report counts them. */
public record ClientError(Client client, String type, String message, long nanos) {
    public static ClientError of(Client client, Throwable error) {
        String cause = error.getCause() == null ? "" : ": " + error.getCause();
        return new ClientError(client, error.getClass().getSimpleName(), error.getMessage() + cause, System.nanoTime());
    }
}
