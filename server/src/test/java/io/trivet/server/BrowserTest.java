package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The web page in Chromium, as people use it. */
@Tag("full")
class BrowserTest {
    @TempDir
    private static Path folder;

    private static TestNode node;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.missing().isEmpty(), () -> Browser.missing().orElse(""));
        node = new TestNode(folder.resolve("node"));
        node.awaitReady();
        browser = new Browser(Files.createDirectory(folder.resolve("browser")));
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @Test
    void when_valueIsChanged_then_theStoreHasIt() {
        put("config/db", "primary=db1");
        browser.open(node.uri("/"));
        browser.click("config/");
        browser.click("db");
        browser.see("primary=db1");
        browser.click("Edit");
        browser.type("Value", "primary=db2");
        browser.click("Save");
        browser.see("primary=db2");
        assertEquals("primary=db2", get("config/db"));
    }

    @Test
    void when_somebodyElseWasFaster_then_bothVersionsAreShown() {
        put("limits", "theirs=1");
        browser.open(node.uri("/ui/#keys?key=limits"));
        browser.click("Edit");
        browser.type("Value", "mine=1");
        put("limits", "theirs=2");
        browser.click("Save");
        browser.see("Somebody else has changed this meanwhile");
        browser.see("theirs=2");
        assertEquals("mine=1", browser.run("return document.querySelector('textarea').value"));
        assertEquals("theirs=2", get("limits"));
        browser.click("Replace it with mine");
        browser.see("mine=1");
        assertEquals("mine=1", get("limits"));
    }

    @Test
    void when_revisionIsRestored_then_itReplacesOnlyWhatWasSeen() throws Exception {
        String first = "\uFEFFhost=db1\r\n" + "equal\r\n".repeat(9) + "<img src=x>\r\n";
        put("undo", first);
        put("undo", "host=db2\n" + "equal\n".repeat(9));
        browser.open(node.uri("/ui/#keys?key=undo"));
        browser.click("History");
        browser.click("Compare with now");
        browser.see("Line ends: CRLF → LF");
        browser.see("3 equal lines");
        String marks = "return [...document.querySelectorAll('del, ins')].map(mark => mark.textContent).join()";
        assertEquals("db1,db2,<img src=x>", browser.run(marks));
        browser.checkScreens("comparison");
        String restore = browser.run("return document.querySelector('.primary').textContent");
        put("undo", "faster");
        browser.click(restore);
        browser.see("Nothing was written");
        browser.see("1 +faster");
        assertEquals("faster", get("undo"));
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("The value is restored.");
        assertEquals(first, get("undo"));
    }

    @Test
    void when_hunksOfRandomTextsAreApplied_then_theyGiveTheOtherText() {
        browser.open(node.uri("/ui/"));
        assertEquals("", browser.run("""
                return import('./diff.js').then(({ diff }) => {
                  const random = below => Math.floor(Math.random() * below)
                  const text = () => Array.from({ length: random(20) }, () => 'abc'[random(3)])
                  for (let round = 0; round < 5000; round++) {
                    const [a, b, most] = [text(), text(), random(40)]
                    let isCoarse = false
                    const hunks = diff(a, b, most, () => { isCoarse = true })
                    const made = hunks.reduceRight((all, [i, endI, j, endJ]) => all.toSpliced(i, endI - i, ...b.slice(j, endJ)), a)
                    if (`${made}` !== `${b}` || (isCoarse && most >= a.length + b.length)) return JSON.stringify({ a, b, most, hunks })
                  }
                  return ''
                })"""));
    }

    @Test
    void when_keysAndValuesAreMarkup_then_theyStayText() throws Exception {
        String markup = "<img src=x onerror=document.title=0>";
        put("markup/%3Cimg%20src=x%20onerror=document.title=0%3E", markup + "<script>document.title=0</script>");
        browser.open(node.uri("/ui/#keys?in=markup/"));
        browser.click(markup);
        browser.see(markup + "<script>");
        assertEquals("0", browser.run("return document.querySelectorAll('main img, main script').length"));
        assertEquals("Keys · Trivet", browser.run("return document.title"));
        browser.checkScreens("keys");
    }

    @Test
    void when_somethingChanges_then_itIsSeenAtOnce() {
        browser.open(node.uri("/ui/#changes?prefix=live/"));
        browser.see("Live.");
        put("live/a", "the news");
        browser.see("the news");
    }

    @Test
    void when_nodeIsGone_then_thePageSaysSoAndComesBack() throws Exception {
        browser.open(node.uri("/ui/"));
        browser.see("solo leads");
        node.abandon();
        browser.see("Connection lost");
        node.start();
        browser.see("solo leads");
    }

    @Test
    void when_tokensAreOn_then_thePageAsksForOne() throws Exception {
        String secret = "a-secret-of-32-characters-or-more";
        try (TestNode locked = new TestNode(folder.resolve("locked"), "auth.root_token=" + secret)) {
            locked.awaitReady();
            browser.open(locked.uri("/"));
            browser.see("A token is needed");
            browser.type("Token", secret);
            browser.click("Sign in");
            browser.see("There are no keys yet.");
            browser.click("Tokens");
            browser.see("You are signed in as root");
            browser.type("Name", "billing");
            browser.click("Create");
            browser.see("The token of billing");
        }
    }

    private static void put(String key, String value) {
        int status = node.send("PUT", "/v1/kv/" + key, value).statusCode();
        assertEquals(2, status / 100, key);
    }

    private static String get(String key) {
        return node.send("GET", "/v1/kv/" + key, null).body();
    }
}
