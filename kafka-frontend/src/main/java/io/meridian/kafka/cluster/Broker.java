// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

/** An address at which clients reach one node of a region, or several nodes behind a load balancer. */
public record Broker(int id, String host, int port) {}
