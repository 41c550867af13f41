// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Drives headless Chromium through the W3C WebDriver protocol. */
final class Browser implements AutoCloseable {
    private static final String INSTALL_HINT = "apt install chromium-driver";
    private static final Pattern SESSION = Pattern.compile("\"sessionId\":\"([^\"]+)\"");
    /** Matches the web element identifier (WebDriver §12). */
    private static final Pattern ELEMENT = Pattern.compile("\"element-6066-11e4-a52e-4f735466cecf\":\"([^\"]+)\"");
    /** The JSON escape for the Enter key (WebDriver §17.4). */
    private static final String ENTER = "\\uE007";

    private final Web web = new Web();
    private final ServerProcess driver;
    private final String url;
    // The session's path; empty until a session is created.
    private String session = "";

    private Browser(ServerProcess driver, int port) {
        this.driver = driver;
        this.url = "http://127.0.0.1:" + port;
    }

    /** Starts the browser, or skips the test if it is not installed. */
    static Browser start() throws IOException, InterruptedException {
        String chromium = Program.require("chromium", INSTALL_HINT).path().toString();
        String driver = Program.require("chromedriver", INSTALL_HINT).path().toString();
        int port = Ports.next();
        Browser browser = new Browser(ServerProcess.start(List.of(driver, "--port=" + port), Map.of()), port);
        try {
            browser.createSession(chromium);
            return browser;
        } catch (InterruptedException | RuntimeException | AssertionError failed) {
            browser.close();
            throw failed;
        }
    }

    private void createSession(String chromium) throws InterruptedException {
        driver.awaitLine(line -> line.contains("started successfully"));
        // Chromium's sandbox does not start as root.
        String asRoot = "root".equals(System.getProperty("user.name")) ? ", \"--no-sandbox\"" : "";
        String response = send("POST", "/session", """
            {"capabilities": {"alwaysMatch": {"goog:chromeOptions": {"binary": "%s", "args": [
                "--headless", "--disable-gpu", "--disable-dev-shm-usage", "--disable-component-update"%s]}}}}
            """.formatted(chromium, asRoot));
        session = "/session/" + first(SESSION, response);
    }

    private String send(String method, String path, String json) {
        HttpResponse<String> response = web.send(method, url + path, json, "Content-Type", "application/json");
        if (response.statusCode() != 200) {
            throw new AssertionError(method + " " + path + ": " + response.body() + "\n" + driver.log());
        }
        return response.body();
    }

    private static String first(Pattern pattern, String response) {
        Matcher matcher = pattern.matcher(response);
        if (!matcher.find()) {
            throw new AssertionError("no " + pattern + " in " + response);
        }
        return matcher.group(1);
    }

    void open(String address) {
        send("POST", session + "/url", "{\"url\": \"%s\"}".formatted(address));
    }

    /** Returns the page's visible text, wrapped in JSON. */
    String text() {
        return send(
                "POST", session + "/execute/sync", "{\"script\": \"return document.body.innerText\", \"args\": []}");
    }

    /** Types a line into the page's first input field. */
    void type(String line) {
        String found = send("POST", session + "/element", "{\"using\": \"css selector\", \"value\": \"input\"}");
        String field = first(ELEMENT, found);
        send("POST", session + "/element/" + field + "/value", "{\"text\": \"%s\"}".formatted(line + ENTER));
    }

    @Override
    public void close() {
        try {
            if (!session.isEmpty()) {
                // Otherwise Chromium would outlive its driver.
                send("DELETE", session, "");
            }
        } finally {
            driver.close();
            web.close();
        }
    }
}
