package io.trivet.server.cli.options;

import io.trivet.server.config.ValueType;
import java.time.Duration;
import java.util.function.Supplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a flag in the syntax of configuration values: {@code 2m}, {@code 90 s}, {@code 1_000}. */
public abstract class FlagConverter<T> implements ITypeConverter<T> {
    /** picocli creates the converters of all flags, also of those that are not given. */
    private final Supplier<ValueType<T>> syntax;

    private FlagConverter(Supplier<ValueType<T>> syntax) {
        this.syntax = syntax;
    }

    @Override
    public T convert(String text) {
        ValueType<T> type = syntax.get();
        T value = type.parse(text);
        if (value == null) {
            throw new TypeConversionException(type.refusal(text));
        }
        return value;
    }

    /** How long to wait for something, 0 for not at all. */
    public static final class Wait extends FlagConverter<Duration> {
        Wait() {
            super(() -> ValueType.seconds("0s", "3650d"));
        }
    }

    /** A positive duration. */
    public static final class Time extends FlagConverter<Duration> {
        Time() {
            super(() -> ValueType.duration("1ms", "3650d"));
        }
    }

    /** How long changes must pause before a command reacts. */
    public static final class Settle extends FlagConverter<Duration> {
        Settle() {
            super(() -> ValueType.duration("0ms", "1h"));
        }
    }

    /** A lock's TTL, which must be long enough to renew it in time. */
    public static final class LockTime extends FlagConverter<Duration> {
        LockTime() {
            super(() -> ValueType.duration("1s", "3650d"));
        }
    }

    /** A timeout of at least a second, such as how long a node may send nothing. */
    public static final class Timeout extends FlagConverter<Duration> {
        Timeout() {
            super(() -> ValueType.seconds("1s", "24h"));
        }
    }

    /** A maximum count, at least 1. */
    public static final class Limit extends FlagConverter<Long> {
        Limit() {
            super(() -> ValueType.count(1, 1_000_000_000_000_000L));
        }
    }

    /** An exit code. */
    public static final class Code extends FlagConverter<Long> {
        Code() {
            super(() -> ValueType.count(0, 255));
        }
    }

    /** A number of revisions. */
    public static final class Revisions extends FlagConverter<Long> {
        Revisions() {
            super(() -> ValueType.count(0, 1_000_000_000_000_000L));
        }
    }
}
