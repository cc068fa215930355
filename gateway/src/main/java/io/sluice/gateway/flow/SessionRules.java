package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink.Throttling;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.PublishRules;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.RuleGates;
import io.sluice.tenantmanager.api.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the limit rules of queue groups, queues and API keys to one session. Each rule has its own {@link Throttle},
 * so that it delays no other work of the tenant.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class SessionRules implements PublishRules {
    private final TenantFlow flow;
    private final String key;
    private final Consumer<Throttling> client;
    /**
     * For each throttle, the last episode that was reported to the client. Throttles are replaced at each change of the
     * tenant.
     */
    private final Map<Throttle, Told> told = new WeakHashMap<>(0);

    /** For each waiter, the throttle for which it last waited. */
    private final Map<Runnable, Throttle> waiters = new WeakHashMap<>(0);

    private record Told(int episode, Hold hold) {}

    public SessionRules(TenantFlow flow, String key, Consumer<Throttling> client) {
        this.flow = flow;
        this.key = key;
        this.client = client;
    }

    public boolean applyToPublishes() {
        return !flow.gate.publishRules().isEmpty();
    }

    /** Returns the tokens that a validated publish needs. */
    public RuleDemand demand(String group, Batch publish) {
        return new RuleDemand(flow.gate.publishRules(), key, group, publish.sections(), publish.messages());
    }

    @Override
    public boolean throttlesQueue(String address) {
        return flow.gate.publishRules().of(LimitScopes.QUEUE + address).stream()
                .anyMatch(gate -> !gate.rule().observe());
    }

    @Override
    public boolean holds(String group, BufferedPublish publish, Runnable retry) {
        return !flow.gate.rejectsOverRate() && holds(gates(group, publish), retry);
    }

    /** Returns whether one of the gates requires a pause. If so, {@code retry} runs when the throttle admits it. */
    public boolean holds(Collection<RuleGate> gates, Runnable retry) {
        return await(pauseOf(gates), retry);
    }

    /** Returns the throttle of the first rule that delays publishes to this queue, or null. */
    @Nullable
    Throttle publishPause(QueueAddress queue) {
        return pauseOf(publishGates(queue));
    }

    List<RuleGate> publishGates(QueueAddress queue) {
        return gatesOf(flow.gate.publishRules(), queue.group(), queue.queue());
    }

    /**
     * Waits for the throttle, unless it is null, and returns whether it waits. {@code retry} runs when the throttle
     * admits it, unless the session has ended.
     */
    boolean await(@Nullable Throttle throttle, Runnable retry) {
        if (throttle != null) {
            waiters.put(retry, throttle);
            throttle.await(retry);
        }
        return throttle != null;
    }

    @Override
    public ClientConnection.BatchLimit step(String group, BufferedPublish first) {
        return step(gates(group, first));
    }

    /** Returns the largest batch that may pass all gates at once. */
    public static ClientConnection.BatchLimit step(Collection<RuleGate> gates) {
        long count = Integer.MAX_VALUE;
        long bytes = Integer.MAX_VALUE;
        for (RuleGate gate : gates) {
            if (gate.countsBytes()) {
                bytes = Math.min(bytes, gate.stepTokens());
            } else {
                count = Math.min(count, gate.stepTokens());
            }
        }
        return new ClientConnection.BatchLimit(count, bytes);
    }

    private Set<RuleGate> gates(String group, BufferedPublish publish) {
        return new RuleDemand(flow.gate.publishRules(), key, group, publish.sections(), publish.message()).gates();
    }

    public List<RuleGate> deliverGates(String group, String queue) {
        return gatesOf(flow.gate.deliverRules(), group, queue);
    }

    private List<RuleGate> gatesOf(RuleGates rules, String group, String queue) {
        if (rules.isEmpty()) {
            return List.of();
        }
        List<RuleGate> gates = new ArrayList<>(rules.of(LimitScopes.QUEUE + Partitions.home(group) + "/" + queue));
        gates.addAll(rules.aboveQueues(key, Partitions.home(group)));
        return gates;
    }

    /** Takes the tokens of a delivery. */
    public static void take(List<RuleGate> gates, long count, long bytes) {
        for (int i = 0; i < gates.size(); i++) {
            gates.get(i).take(gates.get(i).countsBytes() ? bytes : count);
        }
    }

    /**
     * Returns the throttle of the first gate that requires a pause, or null. Notifies the client once in each episode.
     */
    public @Nullable Throttle pauseOf(Collection<RuleGate> gates) {
        if (gates.isEmpty()) {
            return null;
        }
        for (RuleGate gate : gates) {
            Throttle throttle = flow.throttleOf(gate);
            boolean paused = throttle.paused();
            Verdict.Paced reason = paused ? throttle.reason() : gate.pause();
            if (reason != null) {
                if (!paused) {
                    throttle.pause(reason);
                }
                tell(gate, throttle, reason);
                return throttle;
            }
        }
        return null;
    }

    private void tell(RuleGate gate, Throttle throttle, Verdict.Paced reason) {
        Told before = told.get(throttle);
        if (before == null || before.episode != throttle.episode()) {
            told.put(
                    throttle,
                    new Told(
                            throttle.episode(),
                            new Hold(reason.limit(), gate.rule().scope())));
            int waitMs = (int) Math.min(Integer.MAX_VALUE, throttle.turnMs());
            client.accept(new Throttling(
                    reason.limit(), gate.rule().scope(), waitMs, reason.tokensLeft(), reason.perSecond()));
        }
    }

    /** Returns the throttles that have delayed this session in their current episode. */
    public List<Throttle> throttles() {
        return told.entrySet().stream()
                .filter(each -> each.getKey().episode() == each.getValue().episode)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the rules for which any work of this session waits now. */
    public List<Hold> holds() {
        return waiters.entrySet().stream()
                .filter(each -> each.getValue().isAwaitedBy(each.getKey()))
                .flatMap(each -> Stream.ofNullable(told.get(each.getValue())))
                .map(Told::hold)
                .distinct()
                .toList();
    }

    /**
     * Removes all waiters. A pause can last for days, and must not keep the publishes of an ended session in memory.
     */
    public void end() {
        List.copyOf(waiters.keySet()).forEach(this::forget);
    }

    @Override
    public void forget(Runnable waiter) {
        if (waiters.remove(waiter) != null) {
            flow.publishThrottle.forget(waiter);
            told.keySet().forEach(throttle -> throttle.forget(waiter));
        }
    }
}
