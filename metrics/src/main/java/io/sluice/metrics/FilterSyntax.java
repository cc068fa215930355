package io.sluice.metrics;

import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds other brokers' syntax in a filter of message keys whose words are separated by dots. Stateless. */
public final class FilterSyntax {
    private static final SettingScope TABLE = SettingTable.SLUICE.scope("filter syntax");

    /** Finds NATS's wildcard {@code >}, or MQTT's wildcard {@code +}. */
    private static final Pattern FOREIGN_WILDCARD = Pattern.compile("(^|\\.)>(\\.|$)|(^|[./])\\+([./]|$)");

    private FilterSyntax() {}

    /** Returns the parts of the filter that match only as literal text. */
    public static Stream<IgnoredSetting> ignored(String filter) {
        return Stream.of(
                        filter.contains(",") ? "list with commas" : "",
                        FOREIGN_WILDCARD.matcher(filter).find() ? "wildcard of NATS or MQTT" : "")
                .filter(name -> !name.isEmpty())
                .map(name -> Objects.requireNonNull(TABLE.ignored(name), name));
    }
}
