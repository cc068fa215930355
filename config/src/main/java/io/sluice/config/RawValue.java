package io.sluice.config;

import java.util.List;

/**
 * The unparsed value of a setting, and its source.
 * @param values one text, or any number of texts for a list
 * @param source where the value was set, for error messages
 */
record RawValue(List<String> values, String source) {
    static RawValue of(String value, String source) {
        return new RawValue(List.of(value), source);
    }

    /**
     * Returns the value of a flag, an environment variable or a scalar in a file. It is split at commas if the setting
     * is a list.
     */
    static RawValue split(SettingSpec spec, String value, String source) {
        if (!spec.isList()) {
            return of(value, source);
        }
        return new RawValue(value.isBlank() ? List.of() : List.of(value.strip().split("\\s*,\\s*")), source);
    }

    String text() {
        return String.join(",", values);
    }
}
