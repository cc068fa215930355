package io.sluice.connect.sink;

import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.settings.YamlSection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The settings of a sink for one table, as docs/reference/connector-sink-one-table.md describes them.
 *
 * @param columns for each column, the text of its {@link ValuePath}
 */
record SinkSettings(
        Mode mode,
        String form,
        String deadLetters,
        Map<String, String> columns,
        Truncation truncate,
        boolean skipMissing,
        boolean allowMissingFields,
        boolean round) {
    enum Mode {
        INSERT,
        UPSERT,
        DELETE
    }

    enum Truncation {
        AUTO,
        FOLLOW,
        SKIP
    }

    static SinkSettings of(YamlSection settings) {
        Mode mode = Mode.valueOf(
                settings.choice("mode", "upsert", "insert", "delete").toUpperCase(Locale.ROOT));
        String form = settings.choice("form", "stream", "state", "topic", "work");
        Truncation truncate = Truncation.valueOf(
                settings.choice("truncate", "auto", "follow", "skip").toUpperCase(Locale.ROOT));
        if (mode == Mode.INSERT && !form.equals("stream")) {
            throw settings.wrong(
                    "mode",
                    "only a stream has the offsets to insert each message" + " once: use a stream, or the mode upsert");
        } else if (truncate == Truncation.FOLLOW && !form.equals("stream")) {
            throw settings.wrong("truncate", "only a stream keeps a truncation in order with all rows: use a stream");
        }
        YamlSection mapping = settings.section("columns");
        Map<String, String> columns = new LinkedHashMap<>();
        for (String column : mapping.names()) {
            var unused = mapping.checked(column, () -> ValuePath.parse(mapping.text(column)));
            columns.put(column, mapping.text(column));
        }
        if (columns.isEmpty()) {
            throw settings.wrong("columns", "name at least one column");
        }
        return new SinkSettings(
                mode,
                form,
                ConnectorSpec.sibling(settings, "deadLetters", "dead"),
                columns,
                truncate == Truncation.AUTO && mode != Mode.UPSERT ? Truncation.SKIP : truncate,
                isOn(settings, "skipMissing"),
                isOn(settings, "allowMissingFields"),
                settings.choice("round", "true", "false").equals("true"));
    }

    static boolean isOn(YamlSection settings, String name) {
        return settings.choice(name, "false", "true").equals("true");
    }

    boolean readsStream() {
        return form.equals("stream");
    }
}
