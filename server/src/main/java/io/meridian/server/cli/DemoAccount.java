// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

/** The account of {@code meridian demo}, which {@code meridian database} uses by default. It protects nothing. */
public final class DemoAccount {
    public static final String NAME = "demo";
    public static final String KEY = "demo-key";
    public static final int PORT = 8000;

    private DemoAccount() {}
}
