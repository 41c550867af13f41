// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.http.Response;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Json;
import io.netty.handler.codec.http.HttpMethod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointTest {
    record Sample(
            @JsonProperty("latency_99") double latency,
            @Nullable List<Inner> innerItems) {}

    record Inner(long byteCount) {}

    private static Endpoint.Builder get(String name) {
        return Endpoint.named(name, "A test.", Permission.VIEW_ACCOUNT).at(HttpMethod.GET, "/things/{id}");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 64, 65, 128, 129, 1000})
    void aListOfAnyLengthIsOneJsonArray(int length) throws IOException {
        List<Integer> numbers = IntStream.range(0, length).boxed().toList();

        Response response = Endpoint.array(numbers);

        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(response.body());
        response.stream()
                .ifPresent(stream -> Stream.generate(
                                () -> stream.next().toCompletableFuture().join())
                        .takeWhile(Optional::isPresent)
                        .forEach(chunk -> body.writeBytes(chunk.orElseThrow())));
        assertThat(body.toByteArray()).isEqualTo(Json.write(numbers));
    }

    @Test
    void theDocumentNamesFieldsAsTheyAreWritten() {
        Sample sample = new Sample(1.5, List.of(new Inner(1)));
        JsonNode written = Json.parse(Json.write(sample));

        JsonNode schemas = Json.parse(OpenApi.of(List.of(get("sample").returns(Sample.class, _ -> sample)), "1"))
                .at("/components/schemas");

        assertThat(written).hasToString("{\"latency_99\":1.5,\"inner_items\":[{\"byte_count\":1}]}");
        assertThat(schemas.at("/Sample/properties").fieldNames())
                .toIterable()
                .containsExactly("latency_99", "inner_items");
        assertThat(schemas.at("/Sample/required")).hasToString("[\"latency_99\"]");
        assertThat(schemas.at("/Inner/properties/byte_count/format").asText()).isEqualTo("int64");
    }

    @Test
    void twoEndpointsCannotShareARoute() {
        List<Endpoint> both = List.of(get("one").returnsOk(_ -> {}), get("two").returnsOk(_ -> {}));

        assertThatThrownBy(() -> OpenApi.of(both, "1")).hasMessageContaining("/things/{id}");
    }
}
