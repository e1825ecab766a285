package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The web page says what became of each write: applied, not applied, or unknown. */
@Tag("release:api")
class BrowserOutcomesTest extends BrowserCase {
    @Test
    void when_aSaveIsRefused_then_itIsNotSaved_andNothingIsSentAgain() {
        edit();
        inject(Fault.NO_LEADER);
        browser.click("Save");
        browser.see("Not saved: k");
        assertEquals("1", browser.run("return keys.length"));
        assertEquals("first", value("k"));

        browser.send("Value", "!");
        browser.click("Save");
        browser.see("Saved: k");
        assertEquals("mine!", value("k"));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_LOST", "RESPONSE_LOST", "TIMED_OUT", "BAD_GATEWAY", "BODY_CUT"})
    void when_aSaveIsUnknown_then_retriesHaveItsKey_andARefusedOneDecidesNothing(Fault fault) {
        edit();
        inject(fault, Fault.NO_LEADER);
        browser.click("Save");
        browser.see("Unknown whether saved: k");
        assertFalse(browser.text().contains("by itself"));
        browser.click("Try again");
        browser.see("No leader");
        browser.see("Unknown whether saved: k");

        browser.click("Save");
        browser.see("Saved: k");
        browser.see("Version2,");
        assertEquals("mine", value("k"));
        assertEquals("3 1", browser.run("return `${keys.length} ${new Set(keys).size}`"));
    }

    @Test
    void when_theNodeIsGoneDuringASave_then_aRetryAfterItsRestartSavesIt() throws Exception {
        edit();
        node.abandon();
        browser.click("Save");
        browser.see("Unknown whether saved: k");
        node.start();
        node.awaitReady();
        browser.click("Try again");
        browser.see("Saved: k");
        assertEquals("mine", value("k"));
    }

    @Test
    void when_anUnknownSaveIsDismissed_then_itsConflictBlamesNobody() throws IOException {
        edit();
        inject(Fault.RESPONSE_LOST);
        browser.click("Save");
        browser.see("Unknown whether saved: k");
        browser.checkScreens("unknown");
        browser.click("Dismiss");
        browser.send("Value", "!");
        browser.click("Save");
        browser.see("It was changed after you began to edit");
        assertFalse(browser.text().matches("(?is).*(somebody|their|another client).*"), browser::text);
    }

    @Test
    void when_aSentSaveIsCancelled_then_thePageSaysThatItGoesOn_andReportsItInAnotherView() {
        edit();
        holdWrites();
        browser.click("Save");
        browser.see("Saving… k");
        browser.click("Cancel");
        browser.see("It cannot be taken back");
        browser.click("Close the editor");
        browser.click("Locks");
        releaseWrites();
        browser.see("Saved: k");
        assertEquals("#locks", browser.run("return location.hash"));
    }

    @Test
    void when_saveIsClickedAgainBeforeTheRecordIsRead_then_itIsNoSecondWrite() {
        edit();
        browser.run(
                "const send = fetch; fetch = (url, how) => how.method === 'GET' ? new Promise(() => {}) : send(url, how)");
        browser.click("Save");
        browser.see("Saved: k");
        browser.click("Save");
        assertEquals("1", browser.run("return keys.length"));
    }

    @Test
    void when_aDeletionIsRefused_then_theReportOutlastsChangesOfTheRecord() {
        put("k", "first");
        open("keys?key=k");
        browser.click("Delete");
        assertEquals("k", browser.run("return document.querySelector('dialog .name')?.textContent"));
        put("k", "second");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("Not deleted: k");
        put("k", "third");
        browser.see("third");
        browser.see("Not deleted: k");
    }

    @Test
    void when_theResponseToADeletionOrRestoreIsLost_then_aRetryFindsThatItWasApplied() {
        put("k", "first");
        open("keys?key=k");
        inject(Fault.RESPONSE_LOST, Fault.NONE, Fault.RESPONSE_LOST);
        browser.click("Delete");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("Unknown whether deleted: k");
        browser.click("Try again");
        browser.see("Deleted: k");

        browser.click("History");
        browser.click("Compare with now");
        browser.see("It will not expire.");
        browser.run("document.querySelector('.primary').click()");
        browser.see("Unknown whether restored: k");
        browser.click("Try again");
        browser.see("Restored: k");
        assertEquals("first", value("k"));
    }

    @Test
    void when_theResponseToARevocationIsLost_then_aRetryFindsThatItWasApplied() throws IOException {
        String lease = JSON.readTree(call("POST", "/v1/leases", "{'ttl':'1h'}"))
                .path("id")
                .asText();
        call("POST", "/v1/auth/tokens", "{'name':'old','allow':[{'access':'backup'}]}");
        open("leases?id=" + lease);
        inject(Fault.RESPONSE_LOST, Fault.NONE, Fault.RESPONSE_LOST);
        browser.click("Revoke it now");
        browser.click("Revoke");
        browser.see("Unknown whether revoked: the lease " + lease);
        browser.click("Try again");
        browser.see("Revoked: the lease " + lease);

        browser.click("Tokens");
        browser.see("oldbackup");
        browser.run("document.querySelector('[aria-label=\"Revoke old\"]').click()");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("Unknown whether revoked: the token old");
        browser.click("Try again");
        browser.see("Revoked: the token old");
    }

    @Test
    void when_createIsClickedRepeatedly_then_thereIsOneToken_whoseSecretWorks() throws IOException {
        open("tokens");
        browser.see("New token");
        browser.type("Name", "twice");
        holdWrites();
        browser.click("Create");
        browser.click("Create");
        releaseWrites();
        browser.see("Copy it now");
        browser.click("Create");
        assertEquals("1", browser.run("return keys.length"));
        assertEquals(1, tokens("twice").size());
        browser.click("Keys");
        String secret = browser.run("return document.querySelector('[readonly]').value");
        assertEquals(200, node.status("GET", "/v1/auth/tokens/self", null, "Authorization", "Bearer " + secret));
    }

    @Test
    void when_aTokensPrefixWouldCoverItsNeighbours_then_itNeedsAStar() throws IOException {
        open("tokens");
        browser.see("New token");
        browser.type("Name", "shop");
        browser.type("Keys that begin with", "shop");
        assertEquals("false", browser.run("return document.querySelector('#token-prefix').validity.valid"));
        browser.type("Keys that begin with", "shop*");
        browser.click("Create");
        browser.see("Copy it now");
        assertEquals("shop", tokens("shop").getFirst().at("/allow/0/prefix").textValue());
    }

    @Test
    void when_anAddressNamesAFolderWithoutItsSlash_then_itsNeighboursCannotBeDeleted() {
        put("market/a", "1");
        put("marketing/a", "1");
        open("keys?in=market/");
        browser.see("Delete folder");
        open("keys?in=market");
        browser.see("ing/");
        assertFalse(browser.text().contains("Delete folder"));
    }

    @Test
    void when_theResponseWithASecretIsLost_then_aRetrySaysSo_andCreatesNoSecondToken() throws IOException {
        open("tokens");
        browser.see("New token");
        browser.type("Name", "<img src=x>");
        inject(Fault.RESPONSE_LOST);
        browser.click("Create");
        browser.see("Unknown whether created: the token <img src=x>");
        browser.see("does not expire · new");
        browser.click("Create");
        browser.see("Its secret was lost");
        browser.checkScreens("tokens");
        assertEquals(1, tokens("<img src=x>").size());
    }

    @ParameterizedTest
    @EnumSource(names = {"PHONE", "LAPTOP"})
    void when_aNewKeyExceedsAQuotaOrExists_then_thatIsOnTheScreen(Browser.Screen screen) throws IOException {
        put("full/a", "stored");
        call("PUT", "/v1/quotas?prefix=full/", "{'max_keys':1}");
        browser.use(screen);
        open("keys?new=1");
        browser.type("Key", "full/b");
        browser.type("Value", "mine");
        browser.tap("Save");
        browser.see("A quota is used up");
        browser.savePicture("refusal");
        assertTrue(browser.isOnScreen("[role=alert].failure"));
        browser.see("Not saved: full/b");
        assertTrue(browser.isOnScreen(".editor .primary"));

        browser.type("Key", "full/a");
        browser.tap("Save");
        browser.see("There is such a key already");
        browser.savePicture("exists");
        assertTrue(browser.isOnScreen(".editor .failure"));
        call("DELETE", "/v1/quotas?prefix=full/", null);
    }

    private List<JsonNode> tokens(String name) throws IOException {
        return JSON.readTree(call("GET", "/v1/auth/tokens", null))
                .path("tokens")
                .valueStream()
                .filter(token -> token.path("name").asText().equals(name))
                .toList();
    }

    private void edit() {
        put("k", "first");
        open("keys?key=k");
        browser.click("Edit");
        browser.type("Value", "mine");
    }
}
