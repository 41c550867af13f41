// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.nio.file.Path;

/** Builds single-node configurations that listen on ephemeral ports. */
public final class Configs {
    private Configs() {}

    public static String singleNode(String node, Path data) {
        return """
            cluster: demo
            node: %s
            data: %s
            listen: {resp: "127.0.0.1:0", rest: "127.0.0.1:0", peer: "127.0.0.1:0", admin: "127.0.0.1:0"}
            regions:
              us: {nodes: {%s: "127.0.0.1:7400"}}
            databases:
              default:
                home: us
                users: {default: {token: "a-very-secret-token"}}
            """.formatted(node, data, node);
    }
}
