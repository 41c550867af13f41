// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.manage.UrlGroupOperations.AddEndpoints;
import io.meridian.engine.queue.manage.UrlGroupOperations.DeleteUrlGroup;
import io.meridian.engine.queue.manage.UrlGroupOperations.ListUrlGroups;
import io.meridian.engine.queue.manage.UrlGroupOperations.ReadUrlGroup;
import io.meridian.engine.queue.manage.UrlGroupOperations.RemoveEndpoints;
import io.meridian.engine.queue.manage.UrlGroupOperations.SetUrlGroupDefaults;
import io.meridian.engine.queue.manage.UrlGroupOperations.UrlGroupPage;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.UrlGroup;
import io.meridian.engine.queue.model.UrlGroup.Endpoint;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.options.Destinations;
import io.meridian.queue.options.MessageOptions;
import io.meridian.queue.paging.NamedList;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Set;

/** The endpoints of URL groups, which QStash's routes call topics. */
final class UrlGroupEndpoints {
    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get("/v2/topics", "Lists the URL groups in name order.", UrlGroupEndpoints::list),
            QueueEndpoint.get(
                    "/v2/topics/{name}",
                    "Returns a URL group.",
                    call -> Json.ok(jsonOf(call.run(new ReadUrlGroup(nameOf(call)))))),
            QueueEndpoint.delete(
                    "/v2/topics/{name}",
                    "Deletes a URL group, if it exists. One that a schedule publishes to gets 412.",
                    UrlGroupEndpoints::delete),
            new QueueEndpoint(
                    Set.of(HttpMethod.PATCH),
                    "/v2/topics/{name}",
                    "Sets a group's default options from `{headers}`. They apply when a message is published "
                            + "or a schedule is created, and no route returns them.",
                    QueueEndpoint.Right.WRITE,
                    UrlGroupEndpoints::setDefaults),
            QueueEndpoint.post(
                    "/v2/topics/{name}/endpoints",
                    "Adds `{endpoints: [{name, url}]}`, and creates the group if necessary. An endpoint "
                            + "replaces those with its name or URL.",
                    UrlGroupEndpoints::add),
            QueueEndpoint.delete(
                    "/v2/topics/{name}/endpoints",
                    "Removes endpoints. Removing the last one deletes the group.",
                    UrlGroupEndpoints::remove));

    /** A removal compares each given endpoint with each stored one. */
    private static final int ENDPOINTS_PER_REQUEST_MAX = 1_000;

    private UrlGroupEndpoints() {}

    private static Response add(QueueCall call) {
        List<Endpoint> endpoints = endpointsOf(call);
        endpoints.forEach(endpoint -> Destinations.require(call, "endpoint url", endpoint.url()));
        return changed(call, new AddEndpoints(nameOf(call), endpoints));
    }

    /** The URLs are not checked, so that one which is no longer allowed can be removed. */
    private static Response remove(QueueCall call) {
        return changed(call, new RemoveEndpoints(nameOf(call), endpointsOf(call)));
    }

    private static List<Endpoint> endpointsOf(QueueCall call) {
        JsonNode endpoints = Json.parseObject(call.request().body()).path("endpoints");
        if (!endpoints.isArray() || endpoints.isEmpty() || endpoints.size() > ENDPOINTS_PER_REQUEST_MAX) {
            throw QueueError.INVALID.because(
                    "the field 'endpoints' must be an array of 1 to " + ENDPOINTS_PER_REQUEST_MAX + " endpoints");
        }
        return endpoints.valueStream().map(UrlGroupEndpoints::endpointOf).toList();
    }

    private static Endpoint endpointOf(JsonNode json) {
        String name = Json.text(json, "name").orElse("");
        String url = Json.text(json, "url").orElse("");
        if (name.isEmpty() && url.isEmpty()) {
            throw QueueError.INVALID.because("an endpoint must be an object with a url or a name");
        }
        return new Endpoint(name.isEmpty() ? "" : Names.requireId("endpoint name", name), url);
    }

    private static Response setDefaults(QueueCall call) {
        JsonNode headers = Json.parseObject(call.request().body()).path("headers");
        if (!headers.isObject()) {
            throw QueueError.INVALID.because(
                    "the field 'headers' must be an object; an empty one removes the defaults");
        }
        List<Header> defaults = Json.headers(headers);
        MessageOptions.checkDefaults(call, defaults);
        return changed(call, new SetUrlGroupDefaults(nameOf(call), defaults));
    }

    private static Response list(QueueCall call) {
        return new NamedList(call)
                .respond(
                        after -> {
                            UrlGroupPage page = call.run(new ListUrlGroups(after));
                            return new NamePage<>(page.groups(), page.next());
                        },
                        UrlGroup::name,
                        UrlGroupEndpoints::jsonOf);
    }

    private static Response delete(QueueCall call) {
        return Json.ok(Json.object().put("deleted", call.run(new DeleteUrlGroup(nameOf(call))) ? 1 : 0));
    }

    private static String nameOf(QueueCall call) {
        return Names.require("URL group name", call.request().pathParameter("name"));
    }

    private static Response changed(QueueCall call, QueueOperation<Integer> operation) {
        return Json.ok(Json.object().put("endpointCount", call.run(operation)));
    }

    /** The default options are not shown, because they may forward credentials. */
    private static JsonNode jsonOf(UrlGroup group) {
        ObjectNode json = Json.object()
                .put("name", group.name())
                .put("createdAt", group.createdMillis())
                .put("updatedAt", group.updatedMillis());
        ArrayNode endpoints = json.putArray("endpoints");
        for (Endpoint endpoint : group.endpoints()) {
            Json.putText(endpoints.addObject().put("url", endpoint.url()), "name", endpoint.name());
        }
        return json;
    }
}
