package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The web page replaces and deletes only what its user has seen, and writes what the user meant. */
@Tag("release:api")
class BrowserWritesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CONFLICT = "It was changed after you began to edit";
    private static final String SAVE = Browser.CONTROL + Browser.ENTER;
    private static final byte[] BINARY = {(byte) 0x89, 'P', 'N', 'G', 0, (byte) 0xff};

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.missing().isEmpty(), () -> Browser.missing().orElse(""));
        node = TestNode.ready(directory.resolve("node"));
        browser = new Browser(Files.createDirectory(directory.resolve("browser")));
    }

    @BeforeEach
    void reset() {
        browser.open(URI.create("about:blank"));
        browser.use(Browser.Screen.DESK);
        node.send("DELETE", "/v1/kv?start=%00", null);
        put("other", "another record");
        put("k", "first");
    }

    @Test
    void when_anotherClientSavedFirst_then_bothVersionsAreShown_andOneIsChosen() throws Exception {
        edit("mine");
        put("k", "theirs");
        browser.click("Save");
        browser.see(CONFLICT);
        browser.see("theirs");
        browser.checkScreens("conflict");
        assertEquals("mine", browser.run("return document.querySelector('textarea').value"));
        assertEquals("theirs", value());

        browser.type("Value", "merged");
        browser.click("Replace it with mine");
        put("k", "third");
        browser.click("Replace");
        browser.see("third");
        assertEquals("third", value());

        browser.click("Replace it with mine");
        browser.click("Replace");
        browser.see("Version");
        assertEquals("merged", value());
    }

    @Test
    void when_theirVersionIsKept_then_theDraftGoesOnlyOnRequest() throws Exception {
        edit("mine");
        put("k", "theirs");
        browser.click("Save");
        browser.click("Keep what is stored");
        browser.see("Discard your edit?");
        assertEquals("mine", browser.run("return document.querySelector('textarea').value"));

        browser.click("Discard");
        browser.click("Edit");
        assertEquals("theirs", browser.run("return document.querySelector('textarea').value"));
    }

    @Test
    void when_aDraftIsOlderThanTheRecord_then_savingItIsAConflict() throws Exception {
        edit("draft");
        put("k", "theirs");
        for (int visit = 0; visit < 2; visit++) { // having seen the conflict once accepts nothing
            leaveAndReturn();
            browser.click("Edit");
            browser.send("Value", "+");
            browser.click("Save");
            awaitWrites();
            assertEquals("theirs", value());
            browser.see(CONFLICT);
        }
    }

    @Test
    void when_theRecordOfADraftIsUnchanged_then_theDraftIsSaved() throws Exception {
        edit("draft");
        leaveAndReturn();
        browser.click("Edit");
        browser.click("Save");
        awaitWrites();
        assertEquals("draft", value());
    }

    @Test
    void when_theRecordOfADraftIsDeleted_then_itComesBackOnlyOnRequest() throws Exception {
        edit("draft");
        node.send("DELETE", "/v1/kv/k", null);
        leaveAndReturn();
        browser.click("Create it");
        browser.click("Save");
        awaitWrites();
        assertEquals(404, node.status("GET", "/v1/kv/k", null));
        browser.click("Create it again");
        browser.see("It will not expire.");
        browser.click("Create");
        awaitWrites();
        assertEquals("draft", value());
    }

    @Test
    void when_ctrlEnterIsRepeated_then_theConflictStays() throws Exception {
        edit("mine");
        put("k", "theirs");
        for (int press = 0; press < 3; press++) {
            browser.send("Value", SAVE);
            awaitWrites();
            assertEquals("theirs", value());
            browser.see(CONFLICT);
        }
    }

    @Test
    void when_ctrlEnterIsRepeatedDuringASave_then_oneWriteIsSent() throws Exception {
        edit("mine");
        browser.run("window.gate = new Promise(resolve => { window.release = resolve })");
        browser.send("Value", SAVE + Browser.ENTER);
        browser.run("release()");
        awaitWrites();
        assertEquals("1", browser.run("return writes.length"));
        assertEquals("mine", value());
    }

    @ParameterizedTest
    @EnumSource(names = {"DESK", "ZOOMED", "PHONE"})
    void when_saveIsTappedTwice_then_theConflictIsInView_andBothVersionsSurvive(Browser.Screen screen)
            throws Exception {
        browser.use(screen);
        edit("mine");
        put("k", "theirs");
        browser.tap("Save");
        browser.see(CONFLICT);
        browser.tapAgain();
        awaitWrites();
        assertEquals("theirs", value());
        assertEquals("mine", browser.run("return document.querySelector('textarea').value"));
        assertEquals("true", browser.run("""
                const { top, bottom } = document.querySelector('.editor [role=alert]').getBoundingClientRect()
                return top > -1 && bottom < innerHeight + 1"""));
    }

    @Test
    void when_aNewKeyExists_then_enterNeverReplacesIt_andTheEnteredTtlCounts() throws Exception {
        transact("{\"op\":\"put\",\"key\":\"k\",\"value\":\"theirs\",\"ttl\":\"100h\"}");
        open("keys?new=1");
        browser.type("Key", "k");
        browser.type("Value", "mine");
        browser.type("Expires after", "1h");
        for (int press = 0; press < 2; press++) {
            browser.send("Key", Browser.ENTER);
            awaitWrites();
            assertEquals("theirs", value());
        }
        browser.click("Replace it with mine");
        browser.click("Replace");
        awaitWrites();
        assertEquals("mine", value());
        String ttl = record().path("ttl").asText();
        assertTrue(Long.parseLong(ttl.replace("ms", "")) <= 3_600_000, ttl);
    }

    @Test
    void when_restoreIsTappedAgainAfterAConflict_then_itAsksFirst() throws Exception {
        put("k", "second");
        open("keys?key=k");
        browser.click("History");
        browser.click("Compare with now");
        browser.see("Restore revision");
        String restore = browser.run("return document.querySelector('.primary').textContent");
        put("k", "theirs");
        browser.tap(restore);
        browser.see("This is the difference now");
        browser.tap(restore);
        awaitWrites();
        assertEquals("theirs", value());
        browser.click("Restore");
        browser.see("Restored: k");
        assertEquals("first", value());
    }

    @Test
    void when_aRecordChangesWhileItsDeletionIsConfirmed_then_itStays() throws Exception {
        open("keys?key=k");
        browser.click("Delete");
        put("k", "theirs");
        browser.see("theirs"); // behind the question
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("Not deleted: k");
        assertEquals("theirs", value());

        browser.click("Delete");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("There is no such key now.");
    }

    @Test
    void when_aLeaseGainsAKeyWhileItsEndIsConfirmed_then_itStays() throws Exception {
        String lease = JSON.readTree(
                        node.send("POST", "/v1/leases", "{\"ttl\":\"1h\"}").body())
                .path("id")
                .asText();
        open("leases?id=" + lease);
        browser.click("Revoke it now");
        browser.see("its 0 keys");
        transact("{\"op\":\"put\",\"key\":\"newcomer\",\"value\":\"v\",\"lease\":\"" + lease + "\"}");
        browser.click("Revoke");
        browser.see("Not revoked: the lease");
        browser.see("newcomer");

        browser.click("Revoke it now");
        browser.click("Revoke");
        browser.see("There are no leases.");
    }

    @ParameterizedTest
    @CsvSource({
        "keys?new=1, logo.png, image/png",
        "keys?new=1, blob, application/octet-stream",
        "keys?key=k, logo.png, image/png",
        "keys?key=k, blob, application/octet-stream"
    })
    void when_aFileIsUploaded_then_itHasItsOwnType(String view, String file, String type) throws Exception {
        open(view);
        if (view.contains("new")) {
            node.send("DELETE", "/v1/kv/k", null);
            browser.type("Key", "k");
        } else {
            browser.click("Edit");
        }
        upload(file);
        assertEquals(type, record().path("content_type").asText());
        assertEquals("iVBORwD/", record().path("value_base64").asText());
    }

    @Test
    void when_aTypeIsEntered_then_itStaysUntilTextReplacesTheBytes() throws Exception {
        edit("");
        browser.type("Type", "application/x-own");
        upload("logo.png");
        assertEquals("application/x-own", record().path("content_type").asText());

        browser.click("Edit");
        browser.click("Save");
        awaitWrites();
        assertEquals("application/x-own", record().path("content_type").asText());

        browser.click("Edit");
        browser.run("document.querySelector('textarea').focus()");
        browser.press("t");
        browser.click("Save");
        awaitWrites();
        assertEquals("text/plain; charset=utf-8", record().path("content_type").asText());
    }

    /** Opens a view, and notes its writes in {@code writes}. They are sent once {@code gate} has resolved. */
    private static void open(String view) {
        browser.open(node.uri("/ui/#" + view));
        browser.run("""
                const send = fetch
                window.writes = []
                window.fetch = (url, options) => {
                  if (options.method === 'GET') return send(url, options)
                  writes.push(Promise.resolve(window.gate).then(() => send(url, options)))
                  return writes.at(-1)
                }""");
    }

    /** Waits until the page has dealt with the responses to the writes that it has begun. */
    private static void awaitWrites() throws Exception {
        Poll.until(() -> browser.run("""
                return Promise.all(writes).then(() => !document.querySelector('dialog:not([open]), .writes .busy, textarea[readonly]'))""").equals("true"));
    }

    private static void edit(String text) {
        open("keys?key=k");
        browser.click("Edit");
        browser.type("Value", text);
    }

    private static void leaveAndReturn() {
        browser.click("other");
        browser.see("another record");
        browser.run("history.back()");
        browser.see("Back to the folderk");
    }

    private static void upload(String name) throws Exception {
        browser.send("or a file", Files.write(directory.resolve(name), BINARY).toString());
        browser.click("Save");
        awaitWrites();
    }

    private static void put(String key, String value) {
        transact("{\"op\":\"put\",\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, value));
    }

    private static void transact(String operation) {
        assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":[" + operation + "]}"));
    }

    private static JsonNode record() throws IOException {
        return JSON.readTree(node.send("GET", "/v1/kv?prefix=k", null).body()).at("/items/0");
    }

    private static String value() throws IOException {
        return record().path("value").asText();
    }
}
