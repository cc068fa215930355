package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Reads the sources, since the compiler copies constants into the classes that use them. */
final class StoredEntriesTest {
    private static final Pattern NAME = Pattern.compile("\"([fdumon]:|retained:|disown:|[$]kafka)"
            + "|SessionEntries\\.((FILTER|RETAINED|DELIVERY)_PREFIX|ABSENT_BYTES)"
            + "|ConsumerGroupEntries\\.(CLAIM|HEAD|LONG_ID|(MEMBER|OFFSET)_PREFIX)"
            + "|PresenceState\\.((MARK|DISOWN)_PREFIX|markName)");

    @Test
    void onlyTheirOwnersNameTheEntriesOfPresences() throws IOException {
        assertThat(new Documents(Path.of("../..")).mainClassesWith(NAME))
                .as("classes that name an entry of a presence; use StoredMqttSession or StoredConsumerGroup")
                .containsExactlyInAnyOrder(
                        "StoredMqttSession",
                        "StoredConsumerGroup",
                        "SessionEntries",
                        "ConsumerGroupEntries",
                        "PresenceState");
    }
}
