package io.sluice.cli.options;

import io.sluice.cli.terminal.CliException;
import io.sluice.config.Unit;
import java.util.OptionalLong;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Lengths of time in options, written as in the configuration: {@code 250ms}, {@code 90s}, {@code 2h}, {@code 7d}. */
public final class Durations {
    private Durations() {}

    /** For an option whose name has no unit. A bare number other than 0 is refused: it could mean seconds or days. */
    public static long toMs(String option, String text) {
        OptionalLong ms = Unit.MS.parse(text);
        if (ms.isEmpty() || Unit.COUNT.parse(text).orElse(0) != 0) {
            throw CliException.usage(option + ": '" + text
                    + "' is not a duration; give a whole number with ms, s, m, h or d, such as 10m or 2h");
        }
        return ms.getAsLong();
    }

    /** For an option whose name ends with {@code -ms}. Its command checks the range. */
    public static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Long.valueOf(text);
            } catch (NumberFormatException withUnit) {
                return Unit.MS
                        .parse(text)
                        .orElseThrow(() -> new TypeConversionException("'" + text + "' must be " + Unit.MS.hint()));
            }
        }
    }
}
