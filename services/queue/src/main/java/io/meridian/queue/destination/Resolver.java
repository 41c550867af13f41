// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Finds the addresses of a host name. It may block for any length of time. */
@FunctionalInterface
public interface Resolver {
    /** The operating system's resolver, behind the JDK's cache. */
    Resolver SYSTEM = name -> List.of(InetAddress.getAllByName(name));

    List<InetAddress> resolve(String name) throws UnknownHostException;
}
