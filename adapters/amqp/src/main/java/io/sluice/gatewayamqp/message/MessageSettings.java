package io.sluice.gatewayamqp.message;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the settings of one message that have no effect. They are reported once the message is accepted. */
public final class MessageSettings {
    private static final SettingScope FIELDS = SettingTable.AMQP_1_0.scope("field of a message");
    private static final SettingScope PROPERTIES = SettingTable.AMQP_1_0.scope("message property or annotation");

    /** The prefixes that brokers reserve for the names that they act on. */
    private static final String[] NAMESPACES = {"x-opt-", "x-qpid-", "AMQ_SCHED", "_AMQ_", "_HQ_"};

    private static final Set<String> NAMES_IN_ANY_CASE = PROPERTIES.rows().stream()
            .flatMap(row -> row.names().stream())
            .collect(Collectors.toCollection(() -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER)));

    /** The findings stay in memory until the message is accepted. */
    private static final int MAX_IGNORED = 16;

    private Set<IgnoredSetting> ignored = Set.of();

    /** Whether a property or annotation with this name is meant for a broker. Any other is the application's data. */
    static boolean isSetting(String name) {
        for (String namespace : NAMESPACES) {
            if (name.regionMatches(/* ignoreCase= */ true, 0, namespace, 0, namespace.length())) {
                return true;
            }
        }
        return NAMES_IN_ANY_CASE.contains(name);
    }

    /** Notes a delivery annotation. Sluice acts on none of them. */
    void deliveryAnnotation(String name) {
        if (isSetting(name) && PROPERTIES.treatment(name) != SettingTable.Treatment.HARMLESS) {
            field("setting in delivery-annotations");
        }
    }

    /** Notes a field of the header or of the section properties, by its name in the table. */
    public void field(String name) {
        add(FIELDS.ignored(name));
    }

    /** Notes an application property or a message annotation, by its name in the table. */
    public void property(String name) {
        add(PROPERTIES.ignored(name));
    }

    private void add(@Nullable IgnoredSetting setting) {
        if (setting != null && ignored.size() < MAX_IGNORED) {
            ignored = ignored.isEmpty() ? new HashSet<>() : ignored;
            ignored.add(setting);
        }
    }

    public Set<IgnoredSetting> ignored() {
        return ignored;
    }
}
