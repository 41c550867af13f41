// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.json.Json;
import io.meridian.management.json.Shape;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the OpenAPI 3.1 document from the endpoints. */
public final class OpenApi {
    public static final String PATH = "/v2/openapi.json";

    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)(?:\\.\\.\\.)?}");
    private static final String JSON_TYPE = "application/json";
    private static final String ERRORS = Stream.of(ApiStatus.values())
            .map(status -> status.code() + ": " + status.description())
            .collect(Collectors.joining(" "));

    private final ObjectNode document = JsonNodeFactory.instance.objectNode();
    private final ObjectNode schemas = JsonNodeFactory.instance.objectNode();
    private final Map<Class<?>, String> schemaNames = new HashMap<>();

    /** The body of every error response. */
    record ApiError(
            @Doc("What failed, and what to do about it.") String error) {}

    private OpenApi() {}

    /** The document as JSON, for a version of the server. */
    public static byte[] of(List<Endpoint> endpoints, String version) {
        return Json.write(new OpenApi().describe(endpoints, version));
    }

    private ObjectNode describe(List<Endpoint> endpoints, String version) {
        document.put("openapi", "3.1.0");
        document.putObject("info").put("title", "Meridian management API").put("version", version);
        ArrayNode security = document.putArray("security");
        ObjectNode paths = document.putObject("paths");
        ObjectNode components = document.putObject("components");
        for (String scheme : List.of("basic", "bearer")) {
            security.addObject().putArray(scheme);
            components
                    .withObjectProperty("securitySchemes")
                    .putObject(scheme)
                    .put("type", "http")
                    .put("scheme", scheme);
        }
        components.set("schemas", schemas);
        for (Endpoint endpoint : endpoints) {
            for (int i = 0; i < endpoint.bindings().size(); i++) {
                Endpoint.Binding binding = endpoint.bindings().get(i);
                ObjectNode path = paths.withObjectProperty(binding.path().replace("...}", "}"));
                String method = binding.method().name().toLowerCase(Locale.ROOT);
                if (path.has(method)) {
                    throw new IllegalArgumentException("two endpoints have " + binding);
                }
                describe(endpoint, binding, i == 0 ? "" : "Alias" + i, path.putObject(method));
            }
        }
        return document;
    }

    private void describe(Endpoint endpoint, Endpoint.Binding binding, String suffix, ObjectNode operation) {
        operation.put("operationId", endpoint.name() + suffix).put("summary", endpoint.summary());
        if (endpoint.permission() == Permission.ANYONE) {
            operation.putArray("security");
        }
        ArrayNode parameters = operation.putArray("parameters");
        PATH_PARAMETER
                .matcher(binding.path())
                .results()
                .forEach(found -> parameter(parameters, found.group(1), "path").put("required", true));
        for (Endpoint.Parameter each : endpoint.parameters()) {
            parameter(parameters, each.name(), each.isHeader() ? "header" : "query")
                    .put("description", each.description());
        }
        endpoint.body().ifPresent(body -> content(operation.putObject("requestBody"), JSON_TYPE, body));
        ObjectNode responses = operation.putObject("responses");
        ObjectNode success = responses.putObject("200").put("description", "Success.");
        endpoint.result().ifPresent(result -> content(success, JSON_TYPE, result));
        endpoint.rawTypes().forEach(type -> content(success, type, Shape.Scalar.STRING));
        content(responses.putObject("default").put("description", ERRORS), JSON_TYPE, Shape.of(ApiError.class));
    }

    private ObjectNode parameter(ArrayNode parameters, String name, String place) {
        ObjectNode parameter = parameters.addObject().put("name", name).put("in", place);
        parameter.set("schema", schemaOf(Shape.Scalar.STRING));
        return parameter;
    }

    private void content(ObjectNode message, String type, Shape shape) {
        message.withObjectProperty("content").putObject(type).set("schema", schemaOf(shape));
    }

    private ObjectNode schemaOf(Shape shape) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        return switch (shape) {
            case Shape.Scalar.STRING -> schema.put("type", "string");
            case Shape.Scalar.INT32 -> schema.put("type", "integer").put("format", "int32");
            case Shape.Scalar.INT64 -> schema.put("type", "integer").put("format", "int64");
            case Shape.Scalar.NUMBER -> schema.put("type", "number");
            case Shape.Scalar.BOOLEAN -> schema.put("type", "boolean");
            case Shape.ListOf list -> schema.put("type", "array").set("items", schemaOf(list.element()));
            case Shape.MapOf map -> schema.put("type", "object").set("additionalProperties", schemaOf(map.value()));
            case Shape.Struct struct -> schema.put("$ref", "#/components/schemas/" + define(struct));
        };
    }

    /** Adds a record's schema unless it is there, and returns its name. */
    private String define(Shape.Struct struct) {
        String known = schemaNames.get(struct.type());
        if (known != null) {
            return known;
        }
        String simple = struct.type().getSimpleName();
        String name = schemas.has(simple) ? simple + schemas.size() : simple;
        schemaNames.put(struct.type(), name);
        ObjectNode schema = schemas.putObject(name).put("type", "object");
        ObjectNode properties = schema.putObject("properties");
        for (Shape.Field field : struct.fields()) {
            ObjectNode property = schemaOf(field.shape());
            if (!field.description().isEmpty()) {
                property.put("description", field.description());
            }
            properties.set(field.name(), property);
            if (field.isRequired()) {
                schema.withArrayProperty("required").add(field.name());
            }
        }
        return name;
    }
}
