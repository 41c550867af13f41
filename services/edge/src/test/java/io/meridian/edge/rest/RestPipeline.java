// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.cache.ReadRequest;
import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a REST pipeline of GETs against a cache, without HTTP. */
public final class RestPipeline implements CachedReads.Recipient, CachedReads.Outcome {
    private static final Credential CREDENTIAL = Credential.ofToken("1-owner");
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.1");

    private String outcome = "waiting";
    private Position position = Position.NONE;

    private RestPipeline() {}

    public static RestPipeline start(EdgeCache cache, Consistency level, Position session, String... keys) {
        RestPipeline pipeline = new RestPipeline();
        List<Args> lines = Stream.of(keys).map(key -> Args.of("GET", key)).toList();
        new CachedReads(cache, lines, session, (line, at) -> request(line, level, at), pipeline, pipeline).start();
        return pipeline;
    }

    private static ReadRequest request(Args line, Consistency level, Position at) {
        return new ReadRequest(
                CREDENTIAL, 0, line, level, false, at, ReadRequest.DEFAULT_MAX_AGE_MILLIS, CLIENT, List.of());
    }

    /** The values, separated by spaces; or {@code waiting}, {@code bypass} or an error code. */
    public String outcome() {
        return outcome;
    }

    /** The response's session token. */
    public Position position() {
        return position;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public boolean canHold(long responseBytes) {
        return true;
    }

    @Override
    public void served(List<ReadResult.Served> results, Position next) {
        position = next;
        outcome = results.stream()
                .map(served -> ((Reply.Bulk) served.reply()).bytes().toString())
                .collect(Collectors.joining(" "));
    }

    @Override
    public void bypass() {
        outcome = "bypass";
    }

    @Override
    public void unavailable(Reply.Failure error) {
        outcome = error.code();
    }
}
