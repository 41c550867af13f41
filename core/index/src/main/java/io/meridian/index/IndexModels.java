// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import io.meridian.engine.index.IndexDefinition;
import io.meridian.index.collection.CollectionModel;
import io.meridian.index.document.EmbeddingModel;
import io.meridian.index.redis.RedisIndexes;
import io.meridian.index.search.IndexModel;
import io.meridian.index.upstash.UpstashModel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The models of all APIs on one node. An API's code is loaded with its first index. */
public final class IndexModels implements IndexModel.Factory {
    private final Map<IndexDefinition.Api, IndexModel.Factory> byApi = new ConcurrentHashMap<>();

    private final Optional<EmbeddingModel> embeddingModel;

    public IndexModels(Optional<EmbeddingModel> embeddingModel) {
        this.embeddingModel = embeddingModel;
    }

    @Override
    public IndexModel of(IndexDefinition definition) {
        return byApi.computeIfAbsent(definition.api(), this::factoryOf).of(definition);
    }

    @Override
    public void expire(long nowNanos) {
        byApi.values().forEach(models -> models.expire(nowNanos));
    }

    private IndexModel.Factory factoryOf(IndexDefinition.Api api) {
        return switch (api) {
            case REDIS -> new RedisIndexes();
            case UPSTASH -> definition -> new UpstashModel(definition, embeddingModel);
            case VECTORS -> CollectionModel::new;
        };
    }
}
