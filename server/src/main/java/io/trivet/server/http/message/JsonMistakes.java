package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains why a text is not a JSON object. Usually a shell or an editor has changed its quotes. */
final class JsonMistakes {
    private static final int EXCERPT = 20;
    private static final String TYPOGRAPHIC_QUOTES = "“”„‟‘’‚‛«»´″＂";

    private static final Pattern UNQUOTED_END = Pattern.compile("[:,}\\]]");

    /** How other languages spell true, false and null. */
    private static final Pattern FOREIGN_WORD =
            Pattern.compile("true|false|null|none|nil|undefined", Pattern.CASE_INSENSITIVE);

    /** Jackson's message for non-numbers such as NaN and Infinity. */
    private static final Pattern NO_NUMBER = Pattern.compile("Non-standard token '([^']+)'.*", Pattern.DOTALL);

    /** {@code key=a&value=b}, the same percent-encoded, or the boundary of a multipart form. */
    private static final Pattern FORM =
            Pattern.compile("([\\w.-]+=|%7B|--).*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private JsonMistakes() {}

    /** @param text begins with neither a brace nor a blank */
    static String inPlaceOfObject(String text) {
        if (text.isEmpty()) {
            return "the body is empty";
        } else if (isWrongQuote(text.charAt(0))) {
            return wrongQuote(text.charAt(0));
        } else if (text.startsWith("[")) {
            return "the body is an array, not one object";
        } else if (FORM.matcher(text).matches()) {
            return "the body is form data, not JSON";
        }
        return "the body is not a JSON object but begins with " + excerpt(text);
    }

    /** @param text begins with a brace */
    static String inObject(String text, JsonProcessingException mistake) {
        Matcher noNumber = NO_NUMBER.matcher(String.valueOf(mistake.getOriginalMessage()));
        return noNumber.matches()
                ? foreignWord(noNumber.group(1))
                : at(text, (int) mistake.getLocation().getCharOffset());
    }

    /** @param offset the position of the first character that is not valid JSON */
    private static String at(String text, int offset) {
        if (isControl(text.charAt(offset - 1))) { // Jackson reports the position after it
            return at(text, offset - 1);
        } else if (offset >= text.length()) {
            return "the body ends before its object does";
        }
        char c = text.charAt(offset);
        char last = lastBefore(text, offset);
        boolean word = Character.isLetterOrDigit(c);
        if (isWrongQuote(c)) {
            return wrongQuote(c);
        } else if (c == '\n' || c == '\r' || c == '\t') {
            return "a line break in text must be written \\n, and a tab \\t";
        } else if (isControl(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT) {
            return String.format(Locale.ROOT, "the invisible character U+%04X must not stand there", (int) c);
        } else if (text.charAt(offset - 1) == '\\') {
            return "a backslash in text must be written \\\\";
        } else if (c == '\\') {
            return "there is a backslash before a quote that begins text";
        } else if (word && "{[,:".indexOf(last) >= 0) {
            return unquoted(UNQUOTED_END.split(text.substring(offset), 0)[0].strip());
        } else if (word && last == '"') {
            return "a double quote in text must be written \\\"";
        } else if (last == ',' && (c == '}' || c == ']')) {
            return "there is a comma behind the last " + (c == '}' ? "field" : "item of a list");
        }
        return "the body is not JSON from character " + (offset + 1) + " on: "
                + excerpt(text.substring(offset).strip());
    }

    private static String unquoted(String word) {
        return FOREIGN_WORD.matcher(word).matches()
                ? foreignWord(word)
                : "there are no double quotes around " + excerpt(word)
                        + " (if the shell takes them, write \\\" for each)";
    }

    private static String foreignWord(String word) {
        return "JSON has numbers, true, false, null and text in double quotes, but no " + word;
    }

    private static boolean isControl(char c) {
        return c < ' ' && "\t\n\r".indexOf(c) < 0;
    }

    private static char lastBefore(String text, int offset) {
        int last = offset - 1;
        while (last > 0 && text.charAt(last) <= ' ') {
            last--;
        }
        return text.charAt(last);
    }

    private static boolean isWrongQuote(char c) {
        return c == '\'' || TYPOGRAPHIC_QUOTES.indexOf(c) >= 0;
    }

    private static String wrongQuote(char c) {
        return c == '\''
                ? "JSON has double quotes, not ' (in Windows' cmd put the body in double quotes and write \\\" for each in it)"
                : "JSON has straight double quotes, not " + c;
    }

    /** The beginning of a client's text, in whole characters, for quoting in a response. */
    static String excerpt(String text) {
        String start = text.length() > EXCERPT ? text.substring(0, EXCERPT) + "…" : text;
        return new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
