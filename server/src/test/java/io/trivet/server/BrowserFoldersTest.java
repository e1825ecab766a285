package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The web page lists, searches and deletes folders. */
@Tag("release:api")
class BrowserFoldersTest extends BrowserCase {
    private static final String SEARCH = "[type=search]";

    @Test
    void when_aFolderIsDeleted_then_thePageCountsAndAsks_andItsNeighboursStay() throws IOException {
        String folder = "%3Cimg%20src=x%3E%FF";
        List.of("", ".", "0", "x/a", "/", "/a", "/b/c", "/%FF%FF").forEach(rest -> put(folder + rest, "v"));
        open("keys?in=" + folder + "/");
        browser.see("b/");
        browser.click("Delete folder");
        browser.see("This deletes the 4 keys in <img src=x>\\xff/");
        browser.checkScreens("delete-folder");
        browser.click("Cancel");
        assertEquals(8, count(""));

        browser.click("Delete folder");
        browser.click("Delete 4 keys");
        browser.see("Deleted: 4 keys in <img src=x>\\xff/");
        browser.see("There is nothing in this folder.");
        assertEquals("New key", browser.focused());
        assertEquals(0, count(folder + "/"));
        assertEquals(4, count(""));
    }

    @Test
    void when_aKeyIsWrittenAfterTheCount_then_itStays_andThePageSaysHowFarItGot() throws IOException {
        fill("d/", 1500);
        askToDelete("1,500");
        put("d/001200", "unseen");
        browser.click("Delete 1,500 keys");
        browser.see("Only partly deleted: 1,500 keys in d/");
        browser.see("Deleted so far: 1,000 keys.");
        assertEquals(500, count("d/"));
    }

    @Test
    void when_aDeletionIsStopped_then_theStepThatWasSentIsTheLast() throws IOException {
        fill("d/", 3500);
        askToDelete("3,500");
        inject(Fault.NONE, Fault.RESPONSE_LOST);
        browser.click("Delete 3,500 keys");
        browser.see("Unknown whether deleted");
        holdWrites();
        browser.click("Try again");
        browser.click("Stop");
        releaseWrites();
        browser.see("Deleted so far: 2,000 keys.You have stopped it.");
        assertEquals(1500, count("d/"));
    }

    @Test
    void when_aFolderHasMoreBytesThanOneTransactionMayDelete_then_itIsDeleted() throws IOException {
        for (int i = 0; i < 70; i++) {
            put("d/" + i, "x".repeat(1 << 20));
        }
        askToDelete("70");
        browser.click("Delete 70 keys");
        browser.see("Deleted: 70 keys");
        assertEquals(0, count("d/"));
    }

    @Test
    void when_aFolderHasOver100000Keys_then_aSearchIsBounded_andTheFolderCanBeDeleted() throws IOException {
        fill("d/key-", 100_500);
        put("e", "stays");
        open("keys");
        browser.see("d/");
        browser.run("reads = 0");
        browser.paste(SEARCH, "025000");
        browser.see("Nothing was found so far. Searched 20,000 keys, up to d/key-019999.");
        assertEquals("22", browser.run("return reads"));
        browser.click("Search further");
        browser.see("d/key-025000");
        browser.see("Searched 40,000 keys, up to d/key-039999.Search further");
        browser.checkScreens("search");
        browser.paste(SEARCH, "d/key-100499");
        browser.click("d/key-100499");
        browser.see("Version");

        askToDelete("100,500");
        browser.click("Delete 100,500 keys");
        Poll.until(() -> count("d/") == 0);
        browser.see("Deleted: 100,500 keys");
        assertEquals("stays", value("e"));
    }

    @Test
    void when_aPartOrAFullNameIsEntered_then_itIsFound_andGoesWhenItIsDeleted() {
        List.of("app/db/Primary-Host", "app/hosts/a", "app/hosts/b", "app/port", "other/host")
                .forEach(key -> put(key, "v"));
        open("keys?in=app/");
        browser.see("port");
        browser.paste(SEARCH, "host");
        browser.see("Searched all 4 keys in app/.");
        assertEquals("hosts/,db/Primary-Host", listed());
        call("DELETE", "/v1/kv/app/db/Primary-Host", null);
        Poll.until(() -> listed().equals("hosts/"));

        browser.paste(SEARCH, " other/host ");
        browser.see("other/host");
        browser.paste(SEARCH, "app/port");
        Poll.until(() -> listed().equals("port"));
        browser.paste(SEARCH, "<img src=x>");
        browser.see("Nothing was found. Searched all 3 keys");
    }

    @Test
    void when_keysOfTheSecondPageChange_then_itFollows_untilItIsEmpty() {
        fill("d/", 202);
        open("keys?in=d/");
        browser.click("Next page");
        browser.click("000200");
        browser.click("Delete");
        browser.press(Browser.TAB, Browser.ENTER);
        browser.see("There is no such key now.");
        put("d/new", "v");
        browser.see("new");
        assertEquals("000201,new", listed());

        call("DELETE", "/v1/kv?start=d/000200&end=e", null);
        browser.see("000199");
        assertTrue(listed().startsWith("000000,"));
        assertFalse(browser.text().contains("Previous page"));
    }

    private void askToDelete(String count) {
        open("keys?in=d/");
        browser.click("Delete folder");
        browser.see("This deletes the " + count + " keys");
    }

    private String listed() {
        return browser.run(
                "return [...document.querySelectorAll('.entries .name')].map(name => name.textContent).join()");
    }
}
