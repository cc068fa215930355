package io.sluice.cli.options;

import io.sluice.cli.terminal.CliException;
import io.sluice.config.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** Lengths of time in options, written as in the configuration: {@code 250ms}, {@code 90s}, {@code 2h}, {@code 7d}. */
public final class Durations {
    private Durations() {}

    /**
     * For an option whose name has no unit. A bare number other than 0 is refused: it could mean seconds or days. The
     * option needs the label {@code DURATION} or {@code TIME}, by which {@link #warnings} finds it.
     */
    public static long toMs(String option, String text) {
        OptionalLong ms = Unit.MS.parse(text);
        if (ms.isEmpty() || Unit.COUNT.parse(text).orElse(0) != 0) {
            throw CliException.usage(option + ": '" + text
                    + "' is not a duration; give a whole number with ms, s, m, h or d, such as 10m or 2h");
        }
        return ms.getAsLong();
    }

    /** Returns the warnings about the durations among the options of a command line, with its subcommands. */
    public static List<String> warnings(ParseResult parsed) {
        List<String> warnings = new ArrayList<>();
        for (ParseResult command = parsed; command != null; command = command.subcommand()) {
            for (OptionSpec option : command.matchedOptionsSet()) {
                if (takesDuration(option)) {
                    option.stringValues()
                            .forEach(text ->
                                    Unit.MS.warning(option.longestName(), text).ifPresent(warnings::add));
                }
            }
        }
        return warnings;
    }

    private static boolean takesDuration(OptionSpec option) {
        return option.longestName().endsWith("-ms") || option.paramLabel().matches("DURATION|TIME");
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
