package io.sluice.tenantmanager.rest.request;

import io.sluice.metrics.FilterSyntax;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the new settings of a queue that are valid, but have no effect. It has no side effects.
 *
 * <ul>
 *   <li>An option such as {@code dedupeWindowMs} needs another option, which the queue lacks.
 *   <li>A label such as {@code kafka.retention.ms} is overridden by an option such as {@code maxAgeMs}.
 *   <li>A filter has a comma, or a wildcard of NATS or MQTT, which match only as literal text.
 * </ul>
 */
public final class IneffectiveSettings {
    private static final SettingScope OPTION_TABLE = SettingTable.ADMIN_API.scope("queue option");
    private static final SettingScope LABEL_TABLE = SettingTable.ADMIN_API.scope("queue label");

    private static final List<Dependent> OPTIONS = List.of(
            new Dependent(QueueOption.DEDUPE_WINDOW_MS, QueueOption.DEDUPE_HEADER),
            new Dependent(QueueOption.DEDUPE_SCOPE, QueueOption.DEDUPE_HEADER),
            new Dependent(QueueOption.TOMBSTONE_MS, QueueOption.COMPACT),
            new Dependent(QueueOption.COMPACTION_LAG_MS, QueueOption.COMPACT),
            new Dependent(QueueOption.PRIORITY_AGE_MS, QueueOption.PRIORITY),
            new Dependent(QueueOption.MAX_PRIORITY, QueueOption.PRIORITY),
            new Dependent(QueueOption.PRIORITY_RULE, QueueOption.PRIORITY),
            new Dependent(QueueOption.PRIORITY_FOR, QueueOption.PRIORITY),
            new Dependent(QueueOption.STICKY_KEYS, QueueOption.ORDER_BY_KEY),
            new Dependent(QueueOption.FIFO_RULE, QueueOption.ORDER_BY_KEY),
            new Dependent(QueueOption.ABSENT_SESSIONS, QueueOption.KEY_SYNTAX));

    private static final List<Overridden> LABELS = List.of(
            Overridden.number("kafka.retention.ms", QueueOption.MAX_AGE_MS, 1),
            Overridden.number("kafka.retention.bytes", QueueOption.MAX_BYTES, 1),
            Overridden.number("kafka.delete.retention.ms", QueueOption.TOMBSTONE_MS, 1),
            Overridden.number("kafka.min.compaction.lag.ms", QueueOption.COMPACTION_LAG_MS, 1),
            Overridden.number("sqs.DelaySeconds", QueueOption.DELAY_MS, 1_000),
            Overridden.number("sqs.MessageRetentionPeriod", QueueOption.TTL_MS, 1_000),
            new Overridden(
                    "kafka.cleanup.policy",
                    QueueOption.COMPACT,
                    (text, options) -> text.contains("compact") == options.get(QueueOption.COMPACT)),
            new Overridden(
                    "sqs.RedrivePolicy",
                    QueueOption.MAX_DELIVERIES,
                    (text, options) ->
                            !options.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty()));

    /** An option that has an effect only if the option {@code needed} differs from its default. */
    private record Dependent(QueueOption<?> option, QueueOption<?> needed) {
        boolean isNewWithoutEffect(QueueOptions before, QueueOptions after) {
            return !after.get(option).equals(before.get(option)) && isSet(option, after) && !isSet(needed, after);
        }

        private static boolean isSet(QueueOption<?> option, QueueOptions options) {
            return !options.get(option).equals(QueueOptions.DEFAULT.get(option));
        }
    }

    /**
     * A label, and the option that overrides it.
     *
     * @param agrees tests whether a value of the label is consistent with the options
     */
    private record Overridden(String label, QueueOption<?> option, BiPredicate<String, QueueOptions> agrees) {
        static Overridden number(String label, QueueOption<Long> option, long factor) {
            return new Overridden(label, option, (text, options) -> {
                long value = options.get(option);
                return text.equals(Long.toString(value / factor)) || (value == 0 && text.equals("-1"));
            });
        }
    }

    private IneffectiveSettings() {}

    /** @param queue the queue before the change, or null if it is new */
    static List<IgnoredSetting> between(@Nullable QueueRecord queue, QueueRecord next) {
        QueueOptions before = queue == null
                ? QueueOptions.DEFAULT.with(Map.of("form", next.form().label()))
                : queue.options();
        return Stream.of(
                        options(before, next.options()),
                        labels(before, queue == null ? Map.of() : queue.labels(), next),
                        filters(queue == null ? Map.of() : queue.declaredSubscriptions(), next))
                .flatMap(found -> found)
                .distinct()
                .toList();
    }

    private static Stream<IgnoredSetting> options(QueueOptions before, QueueOptions after) {
        return OPTIONS.stream()
                .filter(each -> each.isNewWithoutEffect(before, after))
                .map(each -> reported(OPTION_TABLE, each.option.label() + " without " + each.needed.label()));
    }

    /**
     * Returns the overridden labels. A label that changes together with its option is left out even if the values
     * differ, since adapters set both and may round the value.
     */
    private static Stream<IgnoredSetting> labels(QueueOptions before, Map<String, String> known, QueueRecord next) {
        return LABELS.stream()
                .filter(each -> {
                    String text = next.labels().get(each.label);
                    return text != null
                            && !text.equals(known.get(each.label))
                            && before.json(each.option).equals(next.options().json(each.option))
                            && !each.agrees.test(text.strip(), next.options());
                })
                .map(each -> reported(LABEL_TABLE, each.label));
    }

    private static Stream<IgnoredSetting> filters(Map<String, String> known, QueueRecord next) {
        return next.options().get(QueueOption.KEY_SYNTAX) != KeySyntax.DOTS
                ? Stream.empty()
                : next.declaredSubscriptions().entrySet().stream()
                        .filter(each -> !each.getValue().equals(known.get(each.getKey())))
                        .flatMap(each -> FilterSyntax.ignored(each.getValue()));
    }

    private static IgnoredSetting reported(SettingScope table, String name) {
        return Objects.requireNonNull(table.ignored(name), name);
    }
}
