// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.net.InetAddress;

/** A machine's network interface. */
public record Host(String name, String region, InetAddress address) {}
