package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A browser without a window, used as a person would: by the texts on the page. What is not there yet is waited for.
 *
 * @see <a href="https://www.w3.org/TR/webdriver2/">WebDriver</a>, which chromedriver speaks
 */
final class Browser implements AutoCloseable {
    private static final String DRIVER = "chromedriver";
    private static final int PATIENCE_MILLIS = 30_000;

    /** How a WebDriver calls the id of an element. */
    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

    // How a WebDriver calls keys.
    static final String TAB = "\uE004";
    static final String ENTER = "\uE007";
    static final String CONTROL = "\uE009";
    static final String SHIFT = "\uE008";
    static final String END = "\uE010";
    static final String HOME = "\uE011";
    static final String LEFT = "\uE012";
    static final String RIGHT = "\uE014";
    static final String DOWN = "\uE015";

    /** In pixels of CSS. */
    enum Screen {
        DESK(1280, 800, 1, "light"),
        DARK(1280, 800, 1, "dark"),
        ZOOMED(640, 400, 2, "light"),
        LAPTOP(1366, 650, 1, "light"),
        PHONE(390, 664, 1, "light"),
        NARROW(360, 740, 1, "light");

        private final int width;
        private final int height;
        private final int scale;
        private final String colours;

        Screen(int width, int height, int scale, String colours) {
            this.width = width;
            this.height = height;
            this.scale = scale;
            this.colours = colours;
        }
    }

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final Process driver;
    private final URI service;
    private final String session;
    private Screen screen = Screen.DESK;

    /** @param profile an empty folder */
    Browser(Path profile) throws Exception {
        int port = FreePorts.one();
        service = URI.create("http://127.0.0.1:" + port);
        driver = new ProcessBuilder(DRIVER, "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(profile.resolve("driver.log").toFile())
                .start();
        List<String> arguments = new ArrayList<>(List.of(
                "--headless",
                "--disable-gpu",
                "--hide-scrollbars",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--user-data-dir=" + profile));
        if (System.getProperty("user.name").equals("root")) {
            arguments.add("--no-sandbox"); // it does not start otherwise
        }
        Map<String, Object> capabilities = Map.of(
                "acceptInsecureCerts", true,
                "timeouts", Map.of("implicit", PATIENCE_MILLIS),
                "goog:chromeOptions", Map.of("args", arguments));
        awaitDriver();
        session = "/session/"
                + post("/session", Map.of("capabilities", Map.of("alwaysMatch", capabilities)))
                        .get("sessionId")
                        .asText();
    }

    /** What has to be installed before there can be a browser. */
    static Optional<String> missing() {
        boolean isThere = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, DRIVER)));
        return isThere ? Optional.empty() : Optional.of("there is no chromedriver; Debian has it in chromium-driver");
    }

    private void awaitDriver() throws Exception {
        while (true) {
            try {
                client.send(HttpRequest.newBuilder(service.resolve("/status")).build(), BodyHandlers.discarding());
                return;
            } catch (ConnectException e) {
                if (!driver.isAlive()) {
                    throw new IOException(DRIVER + " has ended", e);
                }
                Thread.sleep(20);
            }
        }
    }

    void open(URI address) {
        post(session + "/url", Map.of("url", address.toString()));
    }

    /** Waits until a text is on the page, in one element or several. */
    void see(String text) {
        find("//body[contains(normalize-space(), \"" + text + "\")]");
    }

    /** The text that is visible now. */
    String text() {
        return run("return document.body.innerText");
    }

    /** The text of the element with the focus. */
    String focused() {
        return run("return document.activeElement.textContent");
    }

    /** Waits until the page has reacted to the sizes of its elements. */
    void awaitLayout() {
        run("return new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    }

    /** Whether all of an element is on the screen, and nothing covers its top or bottom. */
    boolean isOnScreen(String selector) {
        awaitLayout();
        String script = """
                const node = document.querySelector('%s')
                const { left, width, top, bottom } = node.getBoundingClientRect()
                return [top + 1, bottom - 1].every(y => node.contains(document.elementFromPoint(left + width / 2, y)))""".formatted(selector);
        return Boolean.parseBoolean(run(script));
    }

    /** Replaces what a field holds in one step. */
    void paste(String selector, String text) {
        run("const field = document.querySelector('%s'); field.focus(); field.select()".formatted(selector));
        devTools("Input.insertText", Map.of("text", text));
    }

    /** Clicks on what has this text: a link, a button, a name. */
    void click(String text) {
        String path = "//*[self::a or self::button or self::bdi or self::summary][normalize-space()=\"" + text + "\"]";
        find(path);
        awaitLayout();
        while (!act(path, "click", Map.of())) {}
    }

    /** Replaces what a field holds. */
    void type(String label, String text) {
        String path = field(label);
        while (!act(path, "clear", Map.of()) || !act(path, "value", Map.of("text", text))) {}
    }

    /** Types into a field, or gives it the path of a file. {@link #CONTROL} stays pressed for the rest of the text. */
    void send(String label, String text) {
        while (!act(field(label), "value", Map.of("text", text))) {}
    }

    private static String field(String label) {
        return "//*[@id=//label[normalize-space()=\"" + label + "\"]/@for]";
    }

    /** Clicks where the last {@link #tap} was on the screen, whatever is there by now. */
    void tapAgain() {
        List<Map<String, Object>> actions =
                List.of(Map.of("type", "pointerDown", "button", 0), Map.of("type", "pointerUp", "button", 0));
        post(
                session + "/actions",
                Map.of("actions", List.of(Map.of("type", "pointer", "id", "mouse", "actions", actions))));
    }

    /** Moves the pointer to a button, clicks, and leaves it there. */
    void tap(String text) {
        Map<String, String> button = Map.of(ELEMENT, find("//button[normalize-space()=\"" + text + "\"]"));
        awaitLayout();
        post(
                session + "/execute/sync",
                Map.of("script", "arguments[0].scrollIntoView({block: 'center'})", "args", List.of(button)));
        Map<String, Object> move = Map.of("type", "pointerMove", "origin", button, "x", 0, "y", 0);
        post(
                session + "/actions",
                Map.of("actions", List.of(Map.of("type", "pointer", "id", "mouse", "actions", List.of(move)))));
        tapAgain();
    }

    /** Presses keys, one after the other, wherever the focus is. */
    void press(String... keys) {
        strike(Stream.of(keys).flatMap(key -> Stream.of(down(key), up(key))).toList());
    }

    void pressWithShift(String key) {
        strike(List.of(down(SHIFT), down(key), up(key), up(SHIFT)));
    }

    private static Map<String, String> down(String key) {
        return Map.of("type", "keyDown", "value", key);
    }

    private static Map<String, String> up(String key) {
        return Map.of("type", "keyUp", "value", key);
    }

    private void strike(List<Map<String, String>> actions) {
        post(session + "/actions", Map.of("actions", List.of(Map.of("type", "key", "id", "keys", "actions", actions))));
    }

    /**
     * Checks the page as it is on each {@link Screen}: nothing lies beside the screen, and a screen reader has a name for
     * everything that takes the focus. Saves a picture of each in {@code target/pictures}.
     */
    void checkScreens(String name) throws IOException {
        for (Screen each : Screen.values()) {
            use(each);
            String beside = run("return document.documentElement.scrollWidth - document.documentElement.clientWidth");
            savePicture(name, true);
            assertEquals("0", beside, "pixels beside the screen " + each);
        }
        use(Screen.DESK);
        for (JsonNode node : devTools("Accessibility.getFullAXTree", Map.of()).path("nodes")) {
            boolean takesFocus = node.path("properties")
                    .valueStream()
                    .anyMatch(property -> property.path("name").asText().equals("focusable"));
            boolean isMain = node.at("/role/value").asText().equals("main");
            assertFalse(takesFocus && !isMain && node.at("/name/value").asText().isBlank(), () -> "no name: " + node);
        }
    }

    void use(Screen screen) {
        this.screen = screen;
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of(
                        "width",
                        screen.width,
                        "height",
                        screen.height,
                        "deviceScaleFactor",
                        screen.scale,
                        "mobile",
                        false));
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", screen.colours))));
    }

    /** Saves what is on the screen in {@code target/pictures}. */
    void savePicture(String name) throws IOException {
        savePicture(name, false);
    }

    private void savePicture(String name, boolean isWhole) throws IOException {
        JsonNode picture =
                devTools("Page.captureScreenshot", Map.of("captureBeyondViewport", isWhole, "optimizeForSpeed", true));
        Files.write(
                Files.createDirectories(Path.of("target", "pictures"))
                        .resolve(name + "-" + screen.name().toLowerCase(Locale.ROOT) + ".png"),
                Base64.getDecoder().decode(picture.get("data").asText()));
    }

    private JsonNode devTools(String command, Map<String, ?> parameters) {
        return post(session + "/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    /** Returns false when the page has replaced the element before something could be done with it. */
    private boolean act(String path, String what, Map<String, ?> how) {
        try {
            post(session + "/element/" + find(path) + "/" + what, how);
            return true;
        } catch (WebDriverException e) {
            if (e.error.equals("stale element reference")) {
                return false;
            }
            throw e;
        }
    }

    private String find(String path) {
        try {
            return post(session + "/element", Map.of("using", "xpath", "value", path))
                    .get(ELEMENT)
                    .asText();
        } catch (WebDriverException e) {
            if (e.error.equals("no such element")) {
                throw new AssertionError("nothing is " + path + " on the page: " + text());
            }
            throw e;
        }
    }

    /** Runs JavaScript in the page and returns the result as text. */
    String run(String script) {
        return post(session + "/execute/sync", Map.of("script", script, "args", List.of()))
                .asText();
    }

    private JsonNode post(String path, Map<String, ?> body) {
        return send(HttpRequest.newBuilder(service.resolve(path))
                .POST(BodyPublishers.ofString(JSON.valueToTree(body).toString())));
    }

    private JsonNode send(HttpRequest.Builder request) {
        try {
            String answer =
                    client.send(request.build(), BodyHandlers.ofString()).body();
            JsonNode value = JSON.readTree(answer).path("value");
            if (value.has("error")) {
                throw new WebDriverException(value);
            }
            return value;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("no answer from " + DRIVER, e);
        }
    }

    @Override
    public void close() {
        send(HttpRequest.newBuilder(service.resolve(session)).DELETE()); // it removes its temporary files
        driver.descendants().forEach(ProcessHandle::destroy);
        driver.destroy();
    }

    private static final class WebDriverException extends RuntimeException {
        private final String error;

        WebDriverException(JsonNode value) {
            super(value.path("message").asText());
            error = value.path("error").asText();
        }
    }
}
