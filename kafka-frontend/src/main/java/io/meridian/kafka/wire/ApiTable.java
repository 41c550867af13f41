// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.kafka.api.KafkaApi;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/** The requests and versions that the port offers, including ApiVersions, which lists them. */
final class ApiTable {
    private static final int API_VERSIONS_MAX = 4;

    private final Map<ApiKeys, KafkaApi> apis = new EnumMap<>(ApiKeys.class);

    ApiTable(List<KafkaApi> offered) {
        add(KafkaApi.of(
                ApiKeys.API_VERSIONS,
                0,
                API_VERSIONS_MAX,
                ApiVersionsRequestData.class,
                (call, _) -> ((ApiVersionsRequest) call.request()).isValid()
                        ? versions()
                        : new ApiVersionsResponseData().setErrorCode(Errors.INVALID_REQUEST.code())));
        offered.forEach(this::add);
    }

    private void add(KafkaApi api) {
        if (apis.put(api.key(), api) != null) {
            throw new IllegalArgumentException(api.key() + " has two handlers");
        }
    }

    /** Empty if the version is not served. Produce 0 to 2 are offered for the sake of librdkafka, but not served. */
    Optional<KafkaApi> find(ApiKeys key, short version) {
        return Optional.ofNullable(apis.get(key))
                .filter(api ->
                        version >= Math.max(api.minVersion(), key.oldestVersion()) && version <= api.maxVersion());
    }

    List<KafkaApi> all() {
        return List.copyOf(apis.values());
    }

    private ApiVersionsResponseData versions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        apis.values().forEach(api -> response.apiKeys().add(rangeOf(api)));
        SaslLogin.VERSIONS.forEach((key, newest) -> response.apiKeys().add(rangeOf(key, 0, newest)));
        return response;
    }

    /** The response to an ApiVersions request that is too new. It must be sent as version 0. */
    ApiVersionsResponseData unsupportedVersion() {
        ApiVersionsResponseData response =
                new ApiVersionsResponseData().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        response.apiKeys().add(rangeOf(Objects.requireNonNull(apis.get(ApiKeys.API_VERSIONS))));
        return response;
    }

    private static ApiVersionsResponseData.ApiVersion rangeOf(KafkaApi api) {
        return rangeOf(api.key(), api.minVersion(), api.maxVersion());
    }

    private static ApiVersionsResponseData.ApiVersion rangeOf(ApiKeys key, int minVersion, int maxVersion) {
        return new ApiVersionsResponseData.ApiVersion()
                .setApiKey(key.id)
                .setMinVersion((short) minVersion)
                .setMaxVersion((short) maxVersion);
    }
}
