package io.trivet.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Numbers, sizes and durations as people write them, such as {@code 1_000}, {@code 1 MiB} and {@code 1,5h}. A text may
 * have more than one meaning: {@code 1M} is 1MiB or 1MB, {@code 1.000} is 1 or 1000.
 */
final class Quantity {
    /** A number without a unit. */
    static final Quantity NUMBER = new Quantity(Map.of("", List.of(new Unit("", BigDecimal.ONE))), "");
    /** A size, converted to bytes. */
    static final Quantity SIZE = new Quantity(sizes(), "");
    /** A duration, converted to milliseconds. */
    static final Quantity DURATION = new Quantity(durations(List.of(unit("s", 1_000), unit("ms", 1))), "ms");
    /** A duration, converted to milliseconds, in which a number without a unit means seconds. */
    static final Quantity SECONDS = new Quantity(durations(List.of(unit("s", 1_000))), "ms");

    private static final int MAX_LENGTH = 40;
    private static final BigDecimal MAX_AMOUNT = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final Pattern AMOUNT = Pattern.compile("([0-9](?:[0-9_.,' ]*[0-9])?(?:e\\+[0-9]{1,2})?) ?([a-z]*)");
    private static final Pattern DECIMAL = Pattern.compile("[0-9]+(?:[.,][0-9]+)?(?:e\\+[0-9]+)?");
    private static final Pattern GROUPED = Pattern.compile("[1-9][0-9]{0,2}([.,' ])[0-9]{3}(?:\\1[0-9]{3})*");
    private static final Pattern OCTAL = Pattern.compile("0[0-7]+");
    /** Matches between the parts of {@code 1h30m}. */
    private static final Pattern NEXT = Pattern.compile("(?<=[a-z]) ?(?=[0-9])");

    private final Map<String, List<Unit>> units;
    private final String smallest;

    private Quantity(Map<String, List<Unit>> units, String smallest) {
        this.units = units;
        this.smallest = smallest;
    }

    private record Unit(String name, BigDecimal factor) {}

    /**
     * The possible meanings of a text, in the smallest unit, with {@link Long#MAX_VALUE} for anything larger. Each
     * comes with a text that has only this meaning. Empty when the text is not such a quantity.
     */
    Map<Long, String> meanings(String text) {
        String plain = plain(text);
        if (plain.length() > MAX_LENGTH) {
            return new LinkedHashMap<>();
        }
        Map<Long, String> sums = Map.of(0L, "");
        for (String part : NEXT.split(plain, 0)) {
            Map<Long, String> next = new LinkedHashMap<>();
            Map<Long, String> amounts = amounts(part);
            sums.forEach((sum, before) ->
                    amounts.forEach((amount, written) -> next.putIfAbsent(add(sum, amount), before + written)));
            sums = next;
        }
        return sums;
    }

    /** Converts digits of all scripts, and letters and spaces of any width, to ASCII. */
    private static String plain(String text) {
        StringBuilder plain = new StringBuilder();
        Normalizer.normalize(text, Normalizer.Form.NFKC)
                .strip()
                .toLowerCase(Locale.ROOT)
                .codePoints()
                .map(c -> Character.isDigit(c) ? '0' + Character.digit(c, 10) : c)
                .forEach(plain::appendCodePoint);
        return plain.toString();
    }

    private static long add(long a, long b) {
        return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
    }

    private Map<Long, String> amounts(String text) {
        Matcher amount = AMOUNT.matcher(text);
        if (!amount.matches()) {
            return new LinkedHashMap<>();
        }
        Map<Long, String> amounts = new LinkedHashMap<>();
        for (BigDecimal number : numbers(amount.group(1).replace("_", ""))) {
            for (Unit unit : units.getOrDefault(amount.group(2), List.of())) {
                BigDecimal value = number.multiply(unit.factor);
                if (isWhole(value) || unit.factor.compareTo(BigDecimal.ONE) != 0) {
                    long rounded =
                            value.min(MAX_AMOUNT).setScale(0, RoundingMode.DOWN).longValueExact();
                    amounts.putIfAbsent(
                            rounded, isWhole(number) ? number.toBigInteger() + unit.name : rounded + smallest);
                }
            }
        }
        return amounts;
    }

    private static boolean isWhole(BigDecimal number) {
        return number.stripTrailingZeros().scale() <= 0;
    }

    private static List<BigDecimal> numbers(String text) {
        List<BigDecimal> numbers = new ArrayList<>();
        if (DECIMAL.matcher(text).matches()) {
            numbers.add(new BigDecimal(text.replace(',', '.')));
        }
        if (GROUPED.matcher(text).matches()) {
            numbers.add(new BigDecimal(text.replaceAll("[^0-9]", "")));
        }
        if (OCTAL.matcher(text).matches()) { // as YAML 1.1 and C read it
            numbers.add(new BigDecimal(new BigInteger(text, 8)));
        }
        return numbers;
    }

    private static Unit unit(String name, long factor) {
        return new Unit(name, BigDecimal.valueOf(factor));
    }

    private static Map<String, List<Unit>> sizes() {
        Map<String, List<Unit>> units = new HashMap<>();
        put(units, List.of(unit("", 1)), "", "b", "byte", "bytes");
        for (int power = 1; power <= 4; power++) {
            String prefix = "KMGT".substring(power - 1, power);
            String letter = prefix.toLowerCase(Locale.ROOT);
            Unit binary = unit(prefix + "iB", 1L << (10 * power));
            Unit decimal = new Unit(prefix + "B", BigDecimal.valueOf(1_000).pow(power));
            put(units, List.of(binary), letter + "ib", letter + "i");
            put(units, List.of(decimal), letter + "b");
            put(units, List.of(binary, decimal), letter); // 1024 for a JVM, 1000 for Kubernetes
        }
        return units;
    }

    private static Map<String, List<Unit>> durations(List<Unit> none) {
        Map<String, List<Unit>> units = new HashMap<>();
        put(units, none, "");
        put(units, List.of(unit("ms", 1)), "ms", "msec", "msecs", "millis", "millisecond", "milliseconds");
        put(units, List.of(unit("s", 1_000)), "s", "sec", "secs", "second", "seconds");
        put(units, List.of(unit("m", 60_000)), "m", "min", "mins", "minute", "minutes");
        put(units, List.of(unit("h", 3_600_000)), "h", "hr", "hrs", "hour", "hours");
        put(units, List.of(unit("d", 86_400_000)), "d", "day", "days");
        return units;
    }

    private static void put(Map<String, List<Unit>> units, List<Unit> meaning, String... spellings) {
        for (String spelling : spellings) {
            units.put(spelling, meaning);
        }
    }
}
