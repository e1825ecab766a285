package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The web page by keyboard, on small screens, and with a new user's slips. */
@Tag("release:api")
class BrowserHandlingTest extends BrowserCase {
    @Test
    void when_aKeyIsChosenByKeyboard_then_editIsNear_andSavingAndDeletingKeepThePlace() {
        fill("k", 150);
        open("keys");
        browser.see("k000149");
        browser.run("document.querySelector('.entries a').focus()");
        browser.press(Browser.DOWN, Browser.ENTER);
        browser.see("Version");
        browser.press(Browser.TAB);
        assertEquals("Edit", browser.focused());

        browser.press(Browser.ENTER);
        browser.send("Value", Browser.CONTROL + Browser.ENTER);
        browser.see("Version2,");
        assertEquals("k000001", browser.focused());
        browser.press(Browser.TAB, Browser.TAB, Browser.ENTER);
        browser.see("Delete this key?");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("There is no such key now.");
        browser.see("k000000" + browser.run("return document.querySelector('.entries time').textContent") + "k000002");
        browser.pressWithShift(Browser.TAB);
        assertTrue(browser.focused().startsWith("k000002"), browser::focused);
    }

    @Test
    void when_aFolderHasSeveralPages_then_tabLeadsToTheNextOnlyFromTheLastKey() {
        fill("k", 201);
        browser.use(Browser.Screen.LAPTOP);
        open("keys");
        browser.see("Next page");
        browser.run("document.querySelector('.entries a').focus()");
        browser.press(Browser.DOWN, Browser.ENTER);
        browser.see("Version");
        browser.press(Browser.TAB);
        assertEquals("Edit", browser.focused());
        assertTrue(browser.isOnScreen(".entries [aria-current]"));

        browser.pressWithShift(Browser.TAB);
        browser.press(Browser.END, Browser.TAB, Browser.ENTER);
        browser.see("k000200");
        browser.press(Browser.TAB);
        assertEquals("Previous page", browser.focused());
    }

    @Test
    void when_anotherClientWrites_then_theFocusStays_orGoesToTheNextKey() {
        fill("k", 201);
        open("keys?key=k000005");
        browser.click("History");
        browser.see("by root");
        browser.run("document.querySelector('.heading button').focus()");
        put("k000005", "news");
        browser.see("news");
        assertEquals("Edit", browser.focused());
        browser.see("What changed");

        browser.run("document.querySelector('.pages button').focus()");
        put("a", "v");
        browser.see("New keya");
        assertEquals("Next page", browser.focused());

        browser.run("document.querySelectorAll('.entries a')[3].focus()");
        call("POST", "/v1/txn", "{'then':[{'op':'delete','key':'k000002'}]}");
        browser.see("k000199");
        assertTrue(browser.focused().startsWith("k000003"), browser::focused);
    }

    @Test
    void when_theListGivesWayToARecordOnAPhone_then_theFocusFollows_andReturns() {
        fill("d/k", 150);
        browser.use(Browser.Screen.PHONE);
        open("keys?in=d/");
        browser.click("k000100");
        browser.see("Version");
        assertEquals("d/k000100", browser.focused());
        browser.pressWithShift(Browser.TAB);
        browser.press(Browser.ENTER);
        browser.see("Choose a key");
        assertTrue(browser.focused().startsWith("k000100"), browser::focused);
        assertTrue(browser.isOnScreen(":focus"));
    }

    @Test
    void when_aTallRecordIsBesideALongList_then_itsButtonsCanBeScrolledTo() throws IOException {
        fill("k", 200);
        put("k000000", "line\n".repeat(200));
        browser.use(Browser.Screen.LAPTOP);
        open("keys?key=k000000");
        browser.click("Edit");
        put("k000000", "other\n".repeat(30));
        browser.send("Value", Browser.CONTROL + Browser.ENTER);
        browser.see("Replace it with mine");
        browser.awaitLayout();
        browser.run("scrollTo(0, 2000); document.querySelector('.record').scrollTop = 1e6");
        browser.savePicture("tall");
        assertTrue(browser.isOnScreen(".editor .primary"));
    }

    @Test
    void when_theUserSignsOutAmongTheKeys_then_aTokenThatCannotBeSentIsRefused() {
        open("keys");
        browser.click("Sign out");
        browser.type("Token", "secr€t");
        browser.click("Sign in");
        browser.see("This is no token");
        browser.type("Token", ROOT);
        browser.click("Sign in");
        browser.see("There are no keys yet.");
    }

    @Test
    void when_aTokenIsPastedWithCurlyQuotes_then_itWorks() {
        browser.open(node.uri("/ui/icon.svg"));
        browser.run("sessionStorage.clear()");
        open("keys");
        browser.type("Token", " “" + ROOT + "” ");
        browser.click("Sign in");
        browser.see("There are no keys yet.");
    }

    @Test
    void when_anOldRevisionIsShown_then_itCanBeRestored() throws IOException {
        put("k", "first");
        long revision =
                JSON.readTree(call("GET", "/v1/kv", null)).path("revision").asLong();
        put("k", "second");
        open("keys?key=k&at=" + revision);
        browser.click("Restore…");
        browser.see("second");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("Restored: k");
        assertEquals("first", value("k"));
    }

    @Test
    void when_aDifferenceHidesOneLine_then_itSaysSo() throws IOException {
        put("k", "old\n".repeat(201));
        long revision =
                JSON.readTree(call("GET", "/v1/kv", null)).path("revision").asLong();
        put("k", "new\n".repeat(201));
        open("keys?key=k&from=" + revision);
        browser.see("1 more line");
        assertEquals("… 1 more line", browser.run("return document.querySelector('.lines button').textContent"));
    }

    @Test
    void when_enterIsPressedInAnEmptyForm_then_itAsksForAName() {
        open("keys?in=d/&new=1");
        browser.see("Ctrl+Enter saves");
        browser.press(Browser.ENTER);
        assertEquals(
                "Enter a name for the key after the last /.",
                browser.run("return document.activeElement.validationMessage"));
        assertEquals("0", browser.run("return keys.length"));
        browser.press("a", Browser.ENTER);
        browser.see("Saved: d/a");
    }

    @Test
    void when_aRecordHasATtl_then_onlyALockIsCalledOne() {
        call("POST", "/v1/txn", "{'then':[{'op':'put','key':'session','value':'v','ttl':'1h'}]}");
        call("POST", "/v1/locks/job", "{'ttl':'1h','value':'ann'}");
        open("keys?key=session");
        browser.click("Delete");
        assertFalse(browser.text().matches("(?s).*(\\block|held by).*"), browser::text);
        browser.click("Cancel");

        browser.click("job");
        browser.see("Lockheld by ann");
        browser.click("Delete");
        browser.see("It is a lock.");
    }
}
