// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** A key that encrypts backups. Its id is derived from it, and reveals nothing. */
public final class BackupKey {
    private static final Pattern TEXT = Pattern.compile("\\p{XDigit}{64}");

    private final byte[] secret;
    private final long id;

    private BackupKey(byte[] secret) {
        this.secret = secret;
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update("meridian backup key id".getBytes(StandardCharsets.US_ASCII));
            // Never 0, which stands for no key.
            this.id = ByteBuffer.wrap(digest.digest(secret)).getLong() | 1;
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("this JDK has no SHA-256", missing);
        }
    }

    /** Parses a key file: a key per line, blank lines and comments. The exception's message quotes none of it. */
    public static List<BackupKey> parseAll(String file) {
        List<BackupKey> keys = new ArrayList<>();
        List<String> lines = file.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String text = lines.get(i).replaceFirst("#.*", "").strip();
            if (TEXT.matcher(text).matches()) {
                keys.add(new BackupKey(HexFormat.of().parseHex(text)));
            } else if (!text.isEmpty()) {
                throw new IllegalArgumentException("line " + (i + 1) + " is not a key of 64 hexadecimal digits");
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("it has no key");
        }
        return List.copyOf(keys);
    }

    long id() {
        return id;
    }

    byte[] secret() {
        return secret.clone();
    }

    /** The id. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(id);
    }
}
