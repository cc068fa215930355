package io.sluice.gatewaypulsar;

import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Names the settings in the fields of one protobuf message, so that the {@link SettingTable} decides which of them are
 * reported. A field that Pulsar 4.2 lacks is an unknown setting. Immutable.
 */
final class FieldSettings {
    static final FieldSettings CONNECT = new FieldSettings(
            "client setting",
            /* lastField= */ 11,
            Map.of(
                    "authentication", List.of(2, 3, 5),
                    "proxy", List.of(6, 11),
                    "originalPrincipal", List.of(7, 8, 9)));

    static final FieldSettings PRODUCER = new FieldSettings(
            "producer setting",
            /* lastField= */ 13,
            Map.of(
                    "producerName", List.of(4, 9),
                    "encryption", List.of(5),
                    "properties", List.of(6),
                    "schema", List.of(7),
                    "accessMode", List.of(10, 11),
                    "enableTransaction", List.of(12),
                    "initialSubscriptionName", List.of(13)));

    static final FieldSettings SUBSCRIBE = new FieldSettings(
            "consumer setting",
            /* lastField= */ 19,
            Map.of(
                    "consumerName", List.of(6),
                    "priorityLevel", List.of(7),
                    "properties", List.of(10),
                    "readCompacted", List.of(11),
                    "schema", List.of(12),
                    "replicateSubscriptionState", List.of(14),
                    "subscriptionProperties", List.of(18)));

    static final FieldSettings MESSAGE = new FieldSettings(
            "message setting",
            /* lastField= */ 32,
            Map.of(
                    "replicationClusters", List.of(7),
                    "encryption", List.of(13, 14, 15),
                    "deliverAt", List.of(19),
                    "chunking", List.of(26, 27, 28, 29)));

    static final FieldSettings ACK =
            new FieldSettings("ack setting", /* lastField= */ 8, Map.of("properties", List.of(5)));

    /** Limits the work for one command, which can have very many unknown fields. */
    private static final int MAX_REPORTS = 8;

    private final SettingScope scope;

    private final Map<Integer, String> names = new HashMap<>();

    /** Has the bit of each field that never causes a report. */
    private final long quietBits;

    /** @param fieldsByName may leave out fields that the adapter serves or refuses */
    private FieldSettings(String heading, int lastField, Map<String, List<Integer>> fieldsByName) {
        scope = SettingTable.PULSAR.scope(heading);
        fieldsByName.forEach((name, fields) -> fields.forEach(field -> names.put(field, name)));
        quietBits = IntStream.rangeClosed(1, lastField)
                .filter(field -> !names.containsKey(field) || scope.ignored(names.get(field)) == null)
                .mapToLong(field -> 1L << field)
                .sum();
    }

    /** Reports the settings without effect in a command that the node has accepted. */
    void check(PulsarLink link, Fields fields, TopicName topic) {
        if (fields.hasOtherThan(quietBits)) {
            ignoredIn(fields)
                    .forEach(each ->
                            link.core.reportIgnored(each, topic.address().toString()));
        }
    }

    /** Reports a setting that has no effect in a certain situation, by the table's name for that situation. */
    void report(PulsarLink link, String name, TopicName topic) {
        link.core.reportIgnored(scope.ignored(name), topic.address().toString());
    }

    /** Returns the settings without effect in the fields that are not zero or empty. */
    List<IgnoredSetting> ignoredIn(Fields fields) {
        List<IgnoredSetting> found = new ArrayList<>();
        fields.forEachSetField(quietBits, field -> {
            IgnoredSetting setting = found.size() < MAX_REPORTS ? scope.ignored(nameOf(fields, field)) : null;
            if (setting != null) {
                found.add(setting);
            }
        });
        return found.stream().distinct().toList();
    }

    private String nameOf(Fields fields, int field) {
        String name = names.getOrDefault(field, "field " + field);
        // Clients turn replication off by naming this cluster.
        return name.equals("replicationClusters") && fields.text(field).equals("__local__")
                ? "disableReplication"
                : name;
    }
}
