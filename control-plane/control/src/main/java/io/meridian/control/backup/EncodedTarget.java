// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingKey;
import com.google.crypto.tink.streamingaead.PredefinedStreamingAeadParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import com.google.crypto.tink.util.SecretBytes;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Compresses the files of another target, and encrypts them if there is a key. It also reads files that are neither.
 * Thread-safe.
 *
 * <pre>
 * file = head body
 * head = "MERIDENC" format:u8 key:i64 length:i32 crc:i32   key = its id, or 0; crc = CRC32C of the prior bytes
 * body = a Zstandard frame; with a key, in Tink's AES256_GCM_HKDF_4KB, with the head and the name as associated data
 * </pre>
 *
 * <p>The head's checksum tells a damaged id from an unknown key. {@code GroupFiles} checks the content.
 */
final class EncodedTarget implements Target {
    private static final long MAGIC = 0x4d45524944454e43L;
    private static final byte FORMAT = 1;
    private static final long NO_KEY = 0;
    private static final int HEAD_BYTES = Long.BYTES + 1 + Long.BYTES + Integer.BYTES + Integer.BYTES;

    /** The fastest regular level, because leaders compress while they serve. */
    private static final int ZSTD_LEVEL = 1;

    private final Target target;
    private final BooleanSupplier mayCompress;
    private final boolean acceptsUnencrypted;
    private final long currentKey;
    private final Map<Long, StreamingAead> ciphers = new LinkedHashMap<>();

    private record Head(long key, int length) {
        byte[] bytes() {
            ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
            head.putLong(MAGIC).put(FORMAT).putLong(key).putInt(length);
            return head.putInt(checksum(head.array())).array();
        }

        /** Empty for a file that is neither compressed nor encrypted. */
        static Optional<Head> of(String name, byte[] file) throws UnusableException {
            ByteBuffer in = ByteBuffer.wrap(file);
            if (file.length < HEAD_BYTES || in.getLong() != MAGIC) {
                return Optional.empty();
            }
            if (in.getInt(HEAD_BYTES - Integer.BYTES) != checksum(file)) {
                throw damaged(name);
            }
            if (in.get() != FORMAT) {
                throw new UnusableException(name + " was written by a newer version of Meridian");
            }
            return Optional.of(new Head(in.getLong(), in.getInt()));
        }

        private static int checksum(byte[] file) {
            CRC32C sum = new CRC32C();
            sum.update(file, 0, HEAD_BYTES - Integer.BYTES);
            return (int) sum.getValue();
        }

        byte[] associatedWith(String name) {
            byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(HEAD_BYTES + encoded.length)
                    .put(bytes())
                    .put(encoded)
                    .array();
        }
    }

    /** @param mayCompress whether every node can read this format. With a key it is used regardless */
    EncodedTarget(Target target, BackupSettings.Encryption encryption, BooleanSupplier mayCompress) {
        this.target = target;
        this.mayCompress = mayCompress;
        this.acceptsUnencrypted = encryption.acceptsUnencrypted();
        this.currentKey = encryption.keys().isEmpty()
                ? NO_KEY
                : encryption.keys().getFirst().id();
        encryption.keys().forEach(key -> ciphers.put(key.id(), cipherOf(key)));
    }

    @AccessesPartialKey
    private static StreamingAead cipherOf(BackupKey key) {
        try {
            StreamingAeadConfig.register();
            AesGcmHkdfStreamingKey imported = AesGcmHkdfStreamingKey.create(
                    PredefinedStreamingAeadParameters.AES256_GCM_HKDF_4KB,
                    SecretBytes.copyFrom(key.secret(), InsecureSecretKeyAccess.get()));
            return KeysetHandle.newBuilder()
                    .addEntry(KeysetHandle.importKey(imported).withRandomId().makePrimary())
                    .build()
                    .getPrimitive(RegistryConfiguration.get(), StreamingAead.class);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JDK has no AES-GCM", missing);
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        StreamingAead cipher = ciphers.get(currentKey);
        if (cipher == null && !mayCompress.getAsBoolean()) {
            target.put(name, content);
            return;
        }
        Head head = new Head(currentKey, content.length);
        byte[] compressed = Zstd.compress(content, ZSTD_LEVEL);
        // Each 4 KiB get a tag of 16 bytes.
        ByteArrayOutputStream file = new ByteArrayOutputStream(compressed.length + compressed.length / 128 + 128);
        file.writeBytes(head.bytes());
        try (OutputStream body = cipher == null ? file : cipher.newEncryptingStream(file, head.associatedWith(name))) {
            body.write(compressed);
        } catch (GeneralSecurityException failed) {
            throw new IOException(name + " cannot be encrypted: " + failed.getMessage(), failed);
        }
        target.put(name, file.toByteArray());
    }

    @Override
    public byte[] get(String name) throws IOException {
        byte[] file = target.get(name);
        Head head = Head.of(name, file).orElse(null);
        if (!acceptsUnencrypted && (head == null || head.key() == NO_KEY)) {
            if (head == null && !GroupFiles.hasMagic(file)) {
                throw damaged(name);
            }
            throw UnusableException.ofMissingKey(name + " is not encrypted, and 'backup.accept-unencrypted' is false");
        }
        if (head == null) {
            return file;
        }
        byte[] compressed =
                head.key() == NO_KEY ? Arrays.copyOfRange(file, HEAD_BYTES, file.length) : decrypt(name, head, file);
        try {
            return Zstd.decompress(compressed, head.length());
        } catch (ZstdException _) {
            throw damaged(name);
        }
    }

    private byte[] decrypt(String name, Head head, byte[] file) throws UnusableException {
        StreamingAead cipher = ciphers.get(head.key());
        if (cipher == null) {
            String known =
                    ciphers.keySet().stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining(", "));
            throw UnusableException.ofMissingKey(name + " is encrypted with key "
                    + HexFormat.of().toHexDigits(head.key()) + ": add that key to 'backup.key-file', which "
                    + (known.isEmpty() ? "is not set" : "has only " + known));
        }
        InputStream body = new ByteArrayInputStream(file, HEAD_BYTES, file.length - HEAD_BYTES);
        try (InputStream plain = cipher.newDecryptingStream(body, head.associatedWith(name))) {
            return plain.readAllBytes();
        } catch (IOException | GeneralSecurityException _) {
            // The file is in memory, so no I/O can have failed.
            throw new UnusableException(name + " is damaged: it was changed or renamed after it was encrypted");
        }
    }

    private static UnusableException damaged(String name) {
        return new UnusableException(name + " is damaged: its checksum does not match its content");
    }

    @Override
    public boolean hasCurrentKey(String name) throws IOException {
        return currentKey == NO_KEY
                || Head.of(name, target.get(name))
                        .filter(head -> head.key() == currentKey)
                        .isPresent();
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return target.list(folder);
    }

    @Override
    public void delete(String name) throws IOException {
        target.delete(name);
    }

    @Override
    public void close() {
        target.close();
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
