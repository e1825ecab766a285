package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.http.LogPageParser;
import io.trivet.testing.Poll;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The web page in Chromium, as people use it. */
@Tag("release:api")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BrowserTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path folder;

    private static TestNode node;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.missing().isEmpty(), () -> Browser.missing().orElse(""));
        node = TestNode.ready(folder.resolve("node"));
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
        browser.click("Keys");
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
    void when_aLongKeyIsBinary_then_itNeedsFewElements() {
        assertEquals(201, node.status("PUT", "/v1/kv/binary/" + "%FFa".repeat(16_000) + "z", "v"));
        browser.open(node.uri("/ui/#keys?in=binary/"));
        browser.see("\\xffaz");
        assertEquals("true", browser.run("return document.querySelectorAll('.escape').length < 1000"));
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
        browser.see("Not restored: undo");
        browser.see("1 +faster");
        assertEquals("faster", get("undo"));
        browser.click(restore);
        browser.click("Restore");
        browser.see("Restored: undo");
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
        assertTrue(browser.run("return document.title").endsWith("Keys · Trivet"));
        browser.checkScreens("keys");
    }

    @Test
    void when_aPrefixIsClicked_then_itsUsageIsDrawn_andKeysStayText() throws Exception {
        put("du/pods/%3Cimg%20src=x%3E/a", "x".repeat(3000));
        put("du/pods/%FF%E2%80%AE/a", "x".repeat(2000));
        put("du/pods/%FF%E2%80%AE/a", "x".repeat(2000));
        put("du/gone/a", "x".repeat(1500));
        put("du/plain", "x".repeat(500));
        node.send("DELETE", "/v1/kv/du/gone/a", null);
        browser.open(node.uri("/ui/#keys"));
        browser.click("Usage");
        browser.click("du/");
        browser.see("du/pods/<img src=x>/3.0 KiB1 key");
        browser.see("du/gone/1.5 KiBdeleted · 1.5 KiB history");
        browser.see("the rest508 bytes");
        assertEquals("0", browser.run("return document.querySelectorAll('main img').length"));
        String width = browser.run("return document.querySelector('.bar .past').getBBox().width");
        assertEquals(7049.0 / 9066, Double.parseDouble(width), 0.001);
        browser.checkScreens("usage");
        browser.run("document.querySelector('.sizes ul ul a').click()");
        browser.see("2.0 KiB in 1 key, and 2.0 KiB of history");
        assertEquals("#usage?prefix=du/pods/%FF%E2%80%AE/", browser.run("return location.hash"));
        assertEquals("#usage", browser.run("""
                return import('./alerts.js').then(({ alertList }) =>
                  alertList([{ section: 'space-is-short', title: 'Space is short', severity: 'critical', since: 0 }])
                    .querySelector('a + a').hash)"""));
    }

    @Test
    void when_aPrefixHasQuotas_then_itsUsageShowsThem_andPrefixesStayText() throws Exception {
        put("team/a", "x".repeat(1018));
        node.send("PUT", "/v1/quotas?prefix=team/", "{\"max_bytes\":1100,\"max_keys\":1000}");
        node.send("PUT", "/v1/quotas?prefix=team/%3Cimg%20src=x%3E", "{\"max_keys\":0}");
        node.send("PUT", "/v1/quotas?prefix=team/a", "{\"max_bytes\":4096}");
        browser.open(node.uri("/ui/#usage?prefix=team/"));
        browser.see("team/93%1.0 KiB of 1.1 KiB · 1 of 1,000 keys");
        browser.see("team/<img src=x>100%0 of 0 keys");
        browser.see("team/a25%1.0 KiB of 4.0 KiB");
        assertEquals("0", browser.run("return document.querySelectorAll('main img').length"));
        browser.checkScreens("quotas");
        node.send("DELETE", "/v1/quotas?prefix=team/", null);
    }

    @Test
    void when_tokensHaveChangedAKey_then_itsHistoryNamesThem_backToTheCompaction() throws Exception {
        String[] root = {"Authorization", "Bearer secret"};
        try (TestNode guarded = TestNode.settled(folder.resolve("authors"), "auth.root_token=secret")) {
            String allow = "{\"name\":\"<img src=x>\",\"allow\":[{\"access\":\"write\",\"key\":\"k\"}]}";
            String token = JSON.readTree(
                            guarded.send("POST", "/v1/auth/tokens", allow, root).body())
                    .path("token")
                    .asText();
            guarded.send("PUT", "/v1/kv/k", "first", root);
            String second = guarded.send("PUT", "/v1/kv/k", "second", root)
                    .headers()
                    .firstValue("Kv-Revision")
                    .orElseThrow();
            String compaction = "{\"revision\":" + second + "}";
            assertEquals(
                    200,
                    guarded.send("POST", "/v3/kv/compaction", compaction, "Authorization", "secret")
                            .statusCode());
            for (int i = 0; i < 100; i++) {
                guarded.send("PUT", "/v1/kv/k", "later", root);
            }
            guarded.send("DELETE", "/v1/kv/k", null, "Authorization", "Bearer " + token);

            browser.open(guarded.uri("/ui/"));
            browser.run("sessionStorage.setItem('trivet-token', 'secret')");
            browser.open(guarded.uri("/ui/?#keys?key=k"));
            browser.click("History");
            browser.see("by root");
            String newest = browser.run("return document.querySelector('.history li span').textContent");
            assertTrue(newest.matches("Revision \\d+ deleted [0-9:./-]+ by <img src=x>"), newest);
            browser.click("Earlier changes");
            browser.see("are compacted.");
            assertEquals("103", browser.run("return document.querySelectorAll('.history li').length"));
            browser.checkScreens("history");
            browser.run("document.querySelector('.history li:last-child a').click()");
            browser.see("first");
        }
    }

    @Test
    void when_somethingChanges_then_itIsSeenAtOnce() {
        browser.open(node.uri("/ui/#changes?prefix=live/"));
        browser.see("Live.");
        put("live/a", "the news");
        browser.see("the news");
    }

    @Test
    void when_locksChange_then_thePageFollowsAndTheFocusStays() throws Exception {
        String ask = "{\"ttl\":\"60s\",\"wait\":\"60s\",\"value\":\"NAME\"}";
        node.send("POST", "/v1/locks/jobs/nightly", ask.replace("NAME", "<img src=x>"));
        var ben = node.sending("POST", "/v1/locks/jobs/nightly", ask.replace("NAME", "ben".repeat(200)));
        browser.open(node.uri("/ui/#locks"));
        browser.see("Held by<img src=x>since");
        browser.see("1 client waitsben");
        browser.run("window.focused = document.querySelector('.locks a'); focused.focus()");
        node.send("POST", "/v1/locks/backup", ask.replace("NAME", ""));
        browser.see("a client without a name");
        assertEquals("true", browser.run("return document.activeElement === focused"));
        browser.checkScreens("locks");
        List.of("jobs/nightly", "backup").forEach(key -> node.send("DELETE", "/v1/kv/" + key, null));
        assertEquals(200, ben.join().statusCode());
        node.send("DELETE", "/v1/kv/jobs/nightly", null);
    }

    @Test
    @Order(Order.DEFAULT + 2) // the node loses its history
    void when_nodeIsGone_then_thePageSaysSoAndComesBack() throws Exception {
        browser.open(node.uri("/ui/"));
        browser.see("solo leads");
        node.abandon();
        browser.see("Connection lost");
        node.start();
        browser.see("solo leads");
        browser.run("window.fetch = () => new Promise(() => {})"); // as if the node were frozen
        browser.see("This node does not answer in time");
    }

    @Test
    void when_anArchiverReports_then_thePageSaysHowFarItIs() throws Exception {
        String incarnation = LogPageParser.parse(
                        RawHttp.exchange(node.port(), "GET /v1/log HTTP/1.1\r\nHost: x\r\n\r\n")
                                .body())
                .incarnation();
        browser.open(node.uri("/ui/#cluster"));
        node.send("PUT", "/v1/archive", "{\"incarnation\":\"" + incarnation + "\"}");
        browser.see("The archive has not been complete for ");
        node.send("PUT", "/v1/archive", "{\"incarnation\":\"" + incarnation + "\",\"age\":\"4s\"}");
        browser.see("The archive is complete up to ");
        node.send("DELETE", "/v1/archive", null);
    }

    @Test
    @Order(Order.DEFAULT + 1) // the second point comes 20 s after the node's start
    void when_nodeHasAPast_then_theKeyboardMovesThroughItsCharts() throws Exception {
        Poll.until(() -> history().path("times").size() >= 2);
        browser.open(node.uri("/ui/#cluster"));
        browser.see("will stop if solo fails");
        browser.see("Memory in use");
        browser.run("document.querySelector('[type=range]').focus()");
        browser.press(Browser.HOME, Browser.RIGHT);
        String second = browser.run("return new Date(%s).toTimeString().slice(0, 8)"
                .formatted(history().at("/times/1")));
        browser.see("At " + second);
        browser.press(Browser.LEFT);
        String spoken = browser.run("return document.activeElement.ariaValueText");
        assertTrue(!spoken.startsWith(second) && spoken.matches(".*Memory in use [0-9.]+ [MG]iB.*"), spoken);
        String width = browser.run("return document.querySelector('[aria-label^=Memory] .line').getBBox().width");
        assertTrue(Double.parseDouble(width) > 0, width);
        browser.checkScreens("charts");
    }

    @Test
    void when_clusterIsInSomeState_then_theVerdictSaysWhatWorks() {
        browser.open(node.uri("/ui/"));
        assertEquals("""
                good: Reads and writes are possible, and will go on if one node fails.
                busy: Reads and writes are possible, but will stop if a fails.
                busy: b does not reach the leader, a. Either that has just failed, or only the network between the two.
                bad: Writes are not possible until the nodes have elected a leader. That usually takes a few seconds.
                bad: Writes of new data are refused until there is space. Reads and deletions work.
                busy: It has a leader, but requests may fail. It will go on if one node fails.
                busy: Reads and writes are possible, and will go on if one node fails.
                good: Reads and writes are possible, and will go on if one node fails.
                good: Reads and writes are possible, and will go on if one node fails.""", browser.run("""
                return import('./verdict.js').then(({ verdictOf, ignore }) => {
                  const [a, b, c] = ['a', 'b', 'c'].map(id => ({ id, role: 'follower', votes: true }))
                  const gone = { role: 'unreachable' }
                  const warning = section => ({ alerts: [{ severity: 'warning', firing: true, section }] })
                  ignore('known', true)
                  return [
                    {},
                    { members: [a, { ...c, ...gone, votes: false }] },
                    { members: [{ ...a, ...gone }, b, c] },
                    { leader: null },
                    { members: [a, b, { ...c, role: 'learner', votes: false, shortage: 'full' }] },
                    { alerts: [{ name: 'TrivetAuditFails', severity: 'critical' }] },
                    warning('new'),
                    warning('known'),
                    { alerts: [{ name: 'TrivetQuotaNearlyFull', severity: 'warning', firing: true }] },
                  ].map(state => verdictOf({ node: 'b', leader: 'a', members: [a, b, c], alerts: [], ...state }))
                    .map(({ mood, text }) => `${mood}: ${text}`).join('\\n')
                })"""));
    }

    private static JsonNode history() throws Exception {
        return JSON.readTree(node.send("GET", "/v1/cluster/history", null).body());
    }

    @Test
    void when_prioritiesDiffer_then_thePageShowsThem_andWhyTheLeaderStays() throws Exception {
        try (TestCluster cluster = new TestCluster(Files.createDirectory(folder.resolve("priorities")))) {
            browser.open(URI.create(TestTls.SCHEME + "://127.0.0.1:" + cluster.port(0) + "/ui/#cluster"));
            browser.see("will go on if one node fails");
            assertEquals("false", browser.run("return document.body.innerText.includes('priority')"));

            cluster.stop(2);
            cluster.restart(2, List.of("raft.leader_priority=90"));
            Poll.until(() -> cluster.ask(0, "POST", "/v1/cluster/leader", "{\"to\":\"n0\"}")
                            .status()
                    == 200);
            browser.see("Leader priority");
            browser.see("n0 leads for now: n2 has a higher priority, but an operator's transfer holds");
            browser.checkScreens("priorities");
        }
    }

    @Test
    void when_memberStops_then_thePageSaysWhatToDo_andShowsTheLoadToOperatorsOnly() throws Exception {
        String root = "a-secret-of-32-characters-or-more";
        try (TestCluster cluster = new TestCluster(Files.createDirectory(folder.resolve("cluster")), root)) {
            cluster.stop(1); // only n1 lists slow requests, or those of the page would push the others out
            cluster.restart(1, List.of("http.slow_request=1ms"));
            String allow = "{\"name\":\"<img src=c>\",\"allow\":[{\"access\":\"write\",\"prefix\":\"\"}]}";
            String made = cluster.ask(0, "POST", "/v1/auth/tokens", allow, "Authorization", "Bearer " + root)
                    .text();
            String writer = JSON.readTree(made).path("token").asText();
            browser.open(URI.create(TestTls.SCHEME + "://127.0.0.1:" + cluster.port(0) + "/ui/#keys"));
            browser.type("Token", root);
            browser.click("Sign in");
            browser.see("There are no keys yet.");
            Poll.until(
                    () -> { // n1 reports to n0 every 10 s
                        cluster.ask(1, "PUT", "/v1/kv/%3Cimg%20src=p%3E/a", "v", "Authorization", "Bearer " + writer);
                        String load = cluster.ask(0, "GET", "/v1/cluster/load", "", "Authorization", "Bearer " + root)
                                .text();
                        return load.contains("\"<img src=p>/\"") && load.contains("\"<img src=p>/a\"");
                    });
            browser.click("Cluster");
            browser.see("will go on if one node fails");
            browser.see("<img src=c> at 127.0.0.1 · on n1");
            browser.see("<img src=p>/ · on n1");
            browser.see("PUT /v1/kv/<img src=p>/a");
            assertEquals("0", browser.run("return document.querySelectorAll('main img').length"));

            int follower = browser.run("return connection.textContent").equals("n1 leads") ? 2 : 1;
            cluster.stop(follower);
            browser.see("n" + follower + " does not answer · since");
            browser.see("will stop if one more node fails");
            browser.checkScreens("cluster");
            browser.click("What to do");
            browser.see("its process does not run");
            browser.see("needs attention. A node is unreachable.");
            Poll.until(() -> browser.run("return document.title").equals("⚠ A node is unreachable · Help · Trivet"));

            browser.click("Sign out");
            browser.type("Token", writer);
            browser.click("Sign in");
            browser.click("Cluster");
            browser.see("a token needs the permission “operate”");
        }
    }

    @Test
    void when_aHeadingKeepsItsFormerAnchor_then_thatLeadsThereAndIsNotShown() {
        browser.open(node.uri("/ui/#help?section=a-certificate-ends"));
        browser.see("A certificate expires");
        browser.click("All topics");
        browser.click("backups"); // the section that the tag follows
        browser.see("Save one now");
        assertEquals("-1", browser.run("return document.body.textContent.indexOf('<a id')"));
    }

    @Test
    void when_tokensAreOn_then_thePageAsksForOne() throws Exception {
        String secret = "a-secret-of-32-characters-or-more";
        try (TestNode locked = TestNode.ready(folder.resolve("locked"), "auth.root_token=" + secret)) {
            browser.open(locked.uri("/ui/#keys"));
            browser.see("A token is needed");
            browser.type("Token", secret);
            browser.click("Sign in");
            browser.see("There are no keys yet.");
            browser.click("Tokens");
            browser.see("You are signed in as root");
            browser.type("Name", "billing");
            browser.click("Create");
            browser.see("Created: the token billing");
        }
    }

    private static void put(String key, String value) {
        int status = node.status("PUT", "/v1/kv/" + key, value);
        assertEquals(2, status / 100, key);
    }

    private static String get(String key) {
        return node.send("GET", "/v1/kv/" + key, null).body();
    }
}
