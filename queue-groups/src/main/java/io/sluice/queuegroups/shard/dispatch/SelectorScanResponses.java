package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.machine.context.SelectorScanRequests.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines the results of selector scans into one {@code SelectorScanCommand} for each subscription. Each such command
 * makes its subscription check all selectors, so one command for each selector would take quadratic time. <em>Confined
 * to:</em> one thread at a time.
 */
final class SelectorScanResponses {
    /** Of results and their ranges together. With one more result, a command still fits into the smallest entry. */
    private static final int FULL_COUNT = 2_048;

    private final Map<Address, List<SelectorScanCommand>> bySubscription = new LinkedHashMap<>();
    private int count;
    private boolean hasMatches;

    void add(Examination examination) {
        Address of = examination.address();
        SelectorScanCommand result = examination.result();
        bySubscription
                .computeIfAbsent(
                        new Address(
                                of.tenantId(), of.groupId(), of.queueId(), of.subscriptionId(), /* matchCursor= */ 0),
                        any -> new ArrayList<>())
                .add(result);
        count += 1 + result.matches().size() + result.keys().size();
        hasMatches |= !result.matches().isEmpty() || !result.keys().isEmpty();
    }

    boolean isFull() {
        return count >= FULL_COUNT;
    }

    boolean hasMatches() {
        return hasMatches;
    }

    List<ShardCommand> take() {
        List<ShardCommand> commands = new ArrayList<>();
        bySubscription.forEach((of, results) -> commands.add(
                results.get(0).with(results.subList(1, results.size())).forGroup(of.tenantId(), of.groupId())));
        bySubscription.clear();
        count = 0;
        hasMatches = false;
        return commands;
    }
}
