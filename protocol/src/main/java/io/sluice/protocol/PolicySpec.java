package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Options for the queues and exchanges of a group whose names match a pattern, as in RabbitMQ.
 *
 * @param pattern a {@link NamePattern}
 * @param applyTo all, queues, exchanges, classic_queues, quorum_queues or streams
 * @param priority of the policies that match, only the one with the greatest priority holds
 * @param definition values as text, by the label of their {@link PolicyKey}
 */
public record PolicySpec(String name, String pattern, String applyTo, int priority, Map<String, String> definition) {
    public PolicySpec {
        definition = Collections.unmodifiableSortedMap(new TreeMap<>(definition));
    }

    /** @param definition with numbers and strings, as JSON has them */
    public static PolicySpec of(String name, String pattern, String applyTo, int priority, Map<String, ?> definition) {
        Map<String, String> texts = new TreeMap<>();
        definition.forEach((key, value) -> texts.put(key, String.valueOf(value)));
        return new PolicySpec(name, pattern, applyTo, priority, texts);
    }

    /** Why it is invalid, for people, or null. The other methods need a valid one. */
    public @Nullable String problem() {
        if (name.isEmpty() || RoutingFields.lengthProblem(name) != null) {
            return "give the policy a name of 1 to " + RoutingFields.MAX_NAME_BYTES + " bytes";
        }
        if (PolicyTarget.named(applyTo).isEmpty()) {
            return String.format(
                    Locale.ROOT,
                    "a policy cannot apply to '%.40s': use all, queues, exchanges, classic_queues, quorum_queues or streams",
                    applyTo);
        }
        try {
            NamePattern.compile(pattern);
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
        return definition.entrySet().stream()
                .map(each -> PolicyKey.problem(each.getKey(), each.getValue()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** What it can match. As in RabbitMQ, a queue that cannot have one of its keys takes none of them. */
    public Set<PolicyTarget> targets() {
        Set<PolicyTarget> targets = PolicyTarget.named(applyTo);
        definition.keySet().forEach(label -> targets.removeIf(key(label)::excludes));
        return targets;
    }

    /** The options that hold for one of its {@link #targets}. */
    public QueueOptions over(QueueOptions own) {
        return new PolicyMerge(this, own).run();
    }

    /** Whether it can hold for a queue with partitions and these own options. Exchanges are in one shard. */
    public boolean fitsPartitions(QueueOptions own) {
        PolicyTarget target = PolicyTarget.of(own);
        return target != null && targets().contains(target) && !over(own).has(QueueOption.DEAD_LETTER_EXCHANGE);
    }

    /** As {@link LocalQueueSpec#idleMs}. */
    public long idleMs() {
        return Long.parseLong(definition.getOrDefault(PolicyKey.EXPIRES.label(), "0"));
    }

    /** As {@link ExchangeSpec#alternate}. */
    public String alternate() {
        String exchange = get(PolicyKey.ALTERNATE_EXCHANGE);
        return exchange == null ? "" : exchange.isEmpty() ? ExchangeSpec.DEFAULT_NAME : exchange;
    }

    /** The definition with numbers as numbers. */
    public Map<String, Object> definitionJson() {
        Map<String, Object> json = new TreeMap<>();
        definition.forEach((label, value) -> json.put(label, key(label).typed(value)));
        return json;
    }

    @Nullable
    String get(PolicyKey key) {
        return definition.get(key.label());
    }

    private static PolicyKey key(String label) {
        return Objects.requireNonNull(PolicyKey.find(label));
    }

    void write(ByteBuf out) {
        RoutingFields.text(out, name);
        RoutingFields.text(out, pattern);
        RoutingFields.text(out, applyTo);
        RoutingFields.table(out.writeInt(priority), definition);
    }

    static PolicySpec read(ByteBuf in) {
        return new PolicySpec(
                RoutingFields.text(in),
                RoutingFields.text(in),
                RoutingFields.text(in),
                in.readInt(),
                RoutingFields.table(in));
    }
}
