// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.setup;

import io.meridian.management.identity.Secrets;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Names;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What a new machine needs to fetch its files from the cluster, once: where, whom to trust, and the key that encrypts
 * them. The cluster stores the files under a digest of that key, and cannot read them.
 *
 * @param authority the PEM certificates of the cluster's CA
 */
public record JoinToken(String node, String url, String secret, String authority) {
    private static final String PREFIX = "mjt_";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    public static JoinToken random(String node, String url, String authority) {
        return new JoinToken(node, url, Secrets.random(), authority);
    }

    /** Throws {@link IllegalArgumentException} with a message that does not quote the text. */
    public static JoinToken parse(String text) {
        String[] parts = {};
        if (text.matches(PREFIX + "([A-Za-z0-9_-]{4})*+([A-Za-z0-9_-]{2,3})?")) {
            parts = new String(Base64.getUrlDecoder().decode(text.substring(PREFIX.length())), StandardCharsets.UTF_8)
                    .split("\n", 4);
        }
        if (parts.length != 4 || !Names.isName(parts[0]) || !parts[3].strip().endsWith("-----END CERTIFICATE-----")) {
            throw new IllegalArgumentException(
                    "this is not a complete join token: copy all that 'meridian join-token' printed");
        }
        return new JoinToken(parts[0], parts[1], parts[2], parts[3]);
    }

    public String text() {
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(
                                String.join("\n", node, url, secret, authority).getBytes(StandardCharsets.UTF_8));
    }

    /** The id under which the cluster stores the files. */
    public String id() {
        return AccessToken.of("id " + secret).sha256();
    }

    /** Encrypts the files of a node's folder. */
    public String pack(Path folder) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (String name : SetupFolder.filesOf(folder)) {
                zip.putNextEntry(new ZipEntry(name));
                Files.copy(folder.resolve(name), zip);
            }
        }
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        byte[] sealed = apply(Cipher.ENCRYPT_MODE, nonce, archive.toByteArray());
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                        .put(nonce)
                        .put(sealed)
                        .array());
    }

    /** Writes the files into a folder that does not have them. */
    public void unpack(String ciphertext, Path folder) throws IOException {
        byte[] bytes = Base64.getDecoder().decode(ciphertext);
        byte[] archive = apply(
                Cipher.DECRYPT_MODE,
                Arrays.copyOf(bytes, NONCE_BYTES),
                Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length));
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!SetupFolder.NODE_FILE.matcher(entry.getName()).matches()
                        || !SetupFolder.createPrivateFile(
                                folder.resolve(entry.getName()),
                                new String(zip.readAllBytes(), StandardCharsets.UTF_8))) {
                    throw new IOException(
                            "the node's file " + entry.getName() + " is unexpected, or exists in " + folder);
                }
            }
        }
    }

    private byte[] apply(int mode, byte[] nonce, byte[] input) throws IOException {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            byte[] key = HexFormat.of().parseHex(AccessToken.of("key " + secret).sha256());
            cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
            return cipher.doFinal(input);
        } catch (GeneralSecurityException failed) {
            throw new IOException("the node's files do not belong to this join token", failed);
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "JoinToken[" + node + "]";
    }
}
