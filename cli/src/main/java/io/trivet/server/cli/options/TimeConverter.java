package io.trivet.server.cli.options;

import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option with {@link Times#parse}. */
public final class TimeConverter implements ITypeConverter<Instant> {
    public static final String EXAMPLES =
            "such as 2026-12-31T14:05:00Z, '2026-12-31 15:05 +01:00', '14:05 UTC' (today) or '10m ago'";

    @Override
    public Instant convert(String text) {
        try {
            return Times.parse(text, Instant.now());
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
