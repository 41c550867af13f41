// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.RedisCli;
import java.util.ArrayList;
import java.util.List;

/** The in-process engine, running on the wall clock, with replies converted as a frontend would. */
public final class EngineSubject implements Subject {
    private final RedisCli cli = new RedisCli(System.currentTimeMillis());
    private final int protocol;

    public EngineSubject(int protocol) {
        this.protocol = protocol;
    }

    @Override
    public String name() {
        return "engine";
    }

    @Override
    public List<RespValue> send(List<List<Bytes>> commands) {
        cli.nowIs(System.currentTimeMillis());
        cli.removeExpired();
        List<RespValue> replies = new ArrayList<>(commands.size());
        for (List<Bytes> command : commands) {
            replies.add(RespValue.of(cli.reply(command), protocol));
        }
        return replies;
    }

    @Override
    public void close() {}
}
