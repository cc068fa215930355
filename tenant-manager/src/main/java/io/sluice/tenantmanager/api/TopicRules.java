package io.sluice.tenantmanager.api;

import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.QueueAddress;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT topic filters that an API key may publish to, or may consume from. All MQTT topics of a tenant are stored in
 * one queue, {@link #QUEUE}, so a permission for that queue alone cannot tell topics apart. A <em>rule</em> is a
 * permission that adds a filter, such as {@code publish:mqtt/topics:devices/{clientId}/#}. The variables
 * <code>{clientId}</code> and <code>{key}</code> stand for the client's id and the API key's name. Immutable.
 *
 * @param filters each filter as a list of its levels
 */
public record TopicRules(List<List<String>> filters) {
    /** The queue whose message keys are a tenant's MQTT topics. */
    public static final QueueAddress QUEUE = new QueueAddress("mqtt", "topics");

    public static final TopicRules NONE = new TopicRules(List.of());

    private static final Pattern FORM = Pattern.compile("(publish|consume):mqtt/topics:(.*)");
    private static final String CLIENT_ID = "{clientId}";
    private static final String KEY = "{key}";

    public static boolean isRule(String permission) {
        return FORM.matcher(permission).matches();
    }

    /** Returns the permission for the whole queue if the argument has a topic filter, and otherwise the argument. */
    public static String withoutFilter(String permission) {
        return FORM.matcher(permission).replaceFirst("$1:mqtt/topics");
    }

    private static String filter(String rule) {
        return rule.split(":", 3)[2];
    }

    /** Returns why a permission with a topic filter is invalid, or null. */
    public static @Nullable String problem(String rule) {
        for (String level : KeySyntax.MQTT.words(filter(rule))) {
            if (level.contains("{") && !level.equals(CLIENT_ID) && !level.equals(KEY)) {
                return "'" + rule + "' has the level '" + level + "': write {clientId} or {key}, as a whole level";
            }
        }
        return KeySyntax.MQTT.problem(filter(rule));
    }

    /** @param verb {@code publish:} or {@code consume:} */
    public static TopicRules of(String verb, List<String> permissions) {
        return new TopicRules(permissions.stream()
                .filter(each -> each.startsWith(verb) && isRule(each))
                .map(each -> KeySyntax.MQTT.words(filter(each)))
                .toList());
    }

    /**
     * Replaces the variables by a client's values. If a value is not a plain topic level, the filters that use it are
     * dropped.
     */
    public TopicRules forClient(String clientId, String keyName) {

        Map<String, String> values = Map.of(CLIENT_ID, clientId, KEY, keyName);
        return new TopicRules(filters.stream()
                .filter(levels -> isPlain(clientId) || !levels.contains(CLIENT_ID))
                .filter(levels -> isPlain(keyName) || !levels.contains(KEY))
                .map(levels -> levels.stream()
                        .map(level -> values.getOrDefault(level, level))
                        .toList())
                .toList());
    }

    private static boolean isPlain(String level) {
        return !level.startsWith("$") && level.chars().noneMatch(c -> c == '/' || c == '+' || c == '#');
    }

    /** Returns whether a filter contains the API key's name as a variable. The key then identifies one device. */
    public boolean namesKey() {
        return filters.stream().anyMatch(levels -> levels.contains(KEY));
    }

    /** Whether one rule matches the topic, or every topic of a valid filter. */
    public boolean covers(String topicOrFilter) {
        for (List<String> levels : filters) {
            // The argument is matched as plain text, so its "+" and "#" match only wildcards. But a rule's "+" must not
            // cover a "#", which allows more.
            if (KeySyntax.MQTT.matches(levels, topicOrFilter)
                    && (!topicOrFilter.endsWith(KeyFilter.ALL)
                            || levels.contains(KeyFilter.ALL)
                                    && levels.size()
                                            <= KeySyntax.MQTT
                                                    .words(topicOrFilter)
                                                    .size())) {
                return true;
            }
        }
        return false;
    }
}
