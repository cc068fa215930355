package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.frame.Publish;
import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.RuleGates;
import io.sluice.tenantmanager.api.Verdict;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The tokens that one publish needs from each limit rule that applies to it. */
public final class RuleDemand {
    private final RuleGates rules;
    private final Map<RuleGate, Long> tokens = new LinkedHashMap<>();

    /**
     * @param group the producer's queue group
     * @param messages the validated messages of all sections
     */
    RuleDemand(RuleGates rules, String key, String group, List<Publish.Section> sections, ByteBuffer messages) {
        this.rules = rules;
        int at = messages.position();
        for (Publish.Section section : sections) {
            int slash = section.queue().indexOf('/');
            String target = slash < 0 ? group : section.queue().substring(0, slash);
            add(rules.aboveQueues(key, Partitions.home(target)), section.count(), section.bytes());
            Routing routing = section.routing();
            if (routing == null) {
                addQueue(queueOf(group, section, messages, at), section.count(), section.bytes());
            } else if (ExchangeSpec.isDefault(routing.exchange())) {
                addByKeys(group, section, messages, at);
                routing.moreKeys().stream()
                        .distinct()
                        .forEach(more -> addQueue(
                                Partitions.home(group) + "/" + MappedNames.queue(more),
                                section.count(),
                                section.bytes()));
            }
            at += section.bytes();
        }
    }

    /**
     * Returns the plain {@code group/queue} of the message at a position, or empty if only the shard can determine it.
     */
    public static String queueOf(String group, Publish.Section section, ByteBuffer messages, int at) {
        Routing routing = section.routing();
        if (routing == null) {
            int slash = section.queue().indexOf('/');
            return Partitions.home(slash < 0 ? group : section.queue().substring(0, slash)) + "/"
                    + section.queue().substring(slash + 1);
        }
        return ExchangeSpec.isDefault(routing.exchange())
                ? Partitions.home(group) + "/" + MappedNames.queue(MessageFormat.key(messages, at))
                : "";
    }

    private void addByKeys(String group, Publish.Section section, ByteBuffer messages, int position) {
        int at = position;
        for (int i = 0; i < section.count(); i++) {
            int bytes = MessageFormat.sizeBytes(messages, at);
            addQueue(queueOf(group, section, messages, at), 1, bytes);
            at += bytes;
        }
    }

    private void addQueue(String address, long count, long bytes) {
        add(rules.of(LimitScopes.QUEUE + address), count, bytes);
    }

    private void add(List<RuleGate> gates, long count, long bytes) {
        gates.forEach(gate -> tokens.merge(gate, gate.countsBytes() ? bytes : count, Long::sum));
    }

    public Set<RuleGate> gates() {
        return tokens.keySet();
    }

    public boolean fitsOneStep() {
        return tokens.entrySet().stream()
                .allMatch(each -> each.getValue() <= each.getKey().stepTokens());
    }

    /**
     * Queries the cluster's buckets. Call it before {@link #refusal}. Returns a response to wait for, or null.
     *
     * @param moreCount the number of messages that wait behind this publish
     * @param moreBytes their size
     */
    public @Nullable CompletionStage<Void> inquire(long moreCount, long moreBytes) {
        CompletionStage<Void> awaited = null;
        for (Map.Entry<RuleGate, Long> each : tokens.entrySet()) {
            RuleGate gate = each.getKey();
            CompletionStage<Void> response = gate.inquire(each.getValue(), gate.countsBytes() ? moreBytes : moreCount);
            awaited = response == null ? awaited : response;
        }
        return awaited;
    }

    /** Returns the refusal for a publish that does not wait for tokens, or null if there are enough. */
    public @Nullable Refusal refusal() {
        for (Map.Entry<RuleGate, Long> each : tokens.entrySet()) {
            Verdict.Refused refused = each.getKey().refusal(each.getValue());
            if (refused != null) {
                return Refusal.of(refused);
            }
        }
        return null;
    }

    public void take() {
        tokens.forEach(RuleGate::take);
    }
}
