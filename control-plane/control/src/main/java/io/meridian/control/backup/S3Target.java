// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.store.backup.Target;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** Stores backups in an S3 or S3-compatible bucket. Uses only universal features: whole objects and Content-MD5. */
final class S3Target implements Target {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /**
     * Limit (backups): S3 request | {SOCKET_TIMEOUT} without a response; {REQUEST_TIMEOUT} with retries | It fails, and
     * is retried after a pause
     */
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);

    /** Per request, retries included: the largest file, about 72 MiB, takes this long at 2 Mbit/s. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    private final String bucket;
    private final String prefix;
    private final S3Client client;

    S3Target(BackupSettings.Bucket settings) {
        this(settings, UrlConnectionHttpClient.builder());
    }

    S3Target(BackupSettings.Bucket settings, UrlConnectionHttpClient.Builder http) {
        S3ClientBuilder builder = S3Client.builder()
                .region(Region.of(settings.region()))
                .forcePathStyle(settings.isPathStyle())
                .httpClientBuilder(http.connectionTimeout(CONNECT_TIMEOUT).socketTimeout(SOCKET_TIMEOUT))
                .overrideConfiguration(all -> all.apiCallTimeout(REQUEST_TIMEOUT))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
        settings.endpoint().ifPresent(builder::endpointOverride);
        settings.key()
                .ifPresent(key -> builder.credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(key.id(), key.secret()))));
        this.bucket = settings.name();
        this.prefix = settings.prefix();
        this.client = builder.build();
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        var _ = call(
                name,
                () -> client.putObject(
                        request -> request.bucket(bucket).key(prefix + name).contentMD5(md5(content)),
                        RequestBody.fromContentProvider(
                                () -> new ByteArrayInputStream(content), content.length, "application/octet-stream")));
    }

    private static String md5(byte[] content) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(content));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("this JDK has no MD5", missing);
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        return call(
                        name,
                        () -> client.getObjectAsBytes(
                                request -> request.bucket(bucket).key(prefix + name)))
                .asByteArrayUnsafe();
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return call(
                folder,
                () ->
                        client
                                .listObjectsV2Paginator(
                                        request -> request.bucket(bucket).prefix(prefix + folder))
                                .contents()
                                .stream()
                                .map(object -> object.key().substring(prefix.length() + folder.length()))
                                .toList());
    }

    @Override
    public void delete(String name) throws IOException {
        var _ = call(
                name,
                () -> client.deleteObject(request -> request.bucket(bucket).key(prefix + name)));
    }

    private <T> T call(String name, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(this + "/" + name);
        } catch (SdkException | UncheckedIOException failed) {
            throw new IOException(this + ": " + failed.getMessage(), failed);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
    }
}
