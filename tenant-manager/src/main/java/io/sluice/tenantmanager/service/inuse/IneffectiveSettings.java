package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Warns of new settings that are valid, but do not do what users of other brokers expect. It has no side effects.
 *
 * <ul>
 *   <li>A label such as {@code kafka.retention.ms} has no effect, because a queue option such as {@code maxAgeMs}
 *       decides.
 *   <li>A subscription's filter has a wildcard of NATS or MQTT, which matches only as literal text.
 * </ul>
 */
final class IneffectiveSettings {
    /** The maximum number of warnings that one request collects. Further warnings are not counted. */
    private static final int MAX_WARNINGS = 100;

    /** Finds NATS's wildcard {@code >}, MQTT's wildcard {@code +}, or a comma between several filters. */
    private static final Pattern FOREIGN_FILTER = Pattern.compile("(^|\\.)>$|(^|[./])\\+([./]|$)|,");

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

    static List<UseFinding> between(TenantRecord before, TenantRecord after) {
        return after.homeGroups().values().stream()
                .flatMap(group -> ofGroup(before.groups().get(group.name()), group))
                .limit(MAX_WARNINGS)
                .map(UseFinding::warning)
                .toList();
    }

    private static Stream<String> ofGroup(@Nullable GroupRecord before, GroupRecord after) {
        Map<String, QueueRecord> known = before == null ? Map.of() : before.queues();
        return after.queues().values().stream()
                .flatMap(next -> ofQueue(known.get(next.name()), next)
                        .map(text -> "queue " + after.name() + "/" + next.name() + ": " + text));
    }

    private static Stream<String> ofQueue(@Nullable QueueRecord queue, QueueRecord next) {
        return next.equals(queue) ? Stream.empty() : Stream.concat(labels(queue, next), filters(queue, next));
    }

    /**
     * Returns the warnings for labels. A label that changes together with its option gets none even if the values
     * differ, since adapters set both and may round the value.
     */
    private static Stream<String> labels(@Nullable QueueRecord queue, QueueRecord next) {
        QueueOptions before = queue == null
                ? QueueOptions.DEFAULT.with(Map.of("form", next.form().label()))
                : queue.options();
        Map<String, String> known = queue == null ? Map.of() : queue.labels();
        return LABELS.stream()
                .filter(each -> {
                    String text = next.labels().get(each.label);
                    return text != null
                            && !text.equals(known.get(each.label))
                            && before.json(each.option).equals(next.options().json(each.option))
                            && !each.agrees.test(text.strip(), next.options());
                })
                .map(each -> "the label " + each.label + " has no effect, since the queue's options decide: set "
                        + (each.option == QueueOption.MAX_DELIVERIES ? "deadLetterQueue and " : "") + each.option);
    }

    private static Stream<String> filters(@Nullable QueueRecord queue, QueueRecord next) {
        Map<String, String> known = queue == null ? Map.of() : queue.declaredSubscriptions();
        return next.options().get(QueueOption.KEY_SYNTAX) != KeySyntax.DOTS
                ? Stream.empty()
                : next.declaredSubscriptions().entrySet().stream()
                        .filter(each -> !each.getValue().equals(known.get(each.getKey())))
                        .filter(each -> FOREIGN_FILTER.matcher(each.getValue()).find())
                        .map(each -> "the filter of subscription '" + each.getKey()
                                + "' matches '>', '+' and ',' only as text: write * for one word and # for any words,"
                                + " or list keys in a selector, as in sluice_key IN ('a.b', 'c.d')");
    }
}
