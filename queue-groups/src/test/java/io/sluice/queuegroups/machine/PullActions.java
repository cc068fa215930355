package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand.Request;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.queuegroups.machine.context.ClientKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Makes random pull receives and settlements of receipts for a {@link Simulation}. */
final class PullActions {
    /** Above those of consumers. */
    private static final long FIRST_NUMBER = 1_000;

    private final Random random;
    private final Model model;

    PullActions(Simulation simulation) {
        this.random = simulation.random;
        this.model = simulation.model;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Some requests of one gateway: new ones, and ones that are repeated or given up. */
    Action receive() {
        long origin = new Origin(1 + random.nextInt(2), 1, 0).pack();
        List<Request> requests = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Request known = random.nextInt(4) == 0 ? known(origin) : null;
            requests.add(known == null ? fresh() : known);
        }
        return receive(origin, requests);
    }

    Action gatewaySilent() {
        int node = 1 + random.nextInt(2);
        boolean silent = random.nextBoolean();
        Action action = new Action(new GatewaySilentCommand(node, 1, silent).forShard());
        action.before = () -> ModelTopic.pulled(model).forEach(queue -> queue.pulls.setPaused(node, silent));
        return action;
    }

    private Request known(long origin) {
        List<Request> known = new ArrayList<>();
        for (ModelQueue queue : ModelTopic.pulled(model)) {
            queue.pulls.all.forEach((client, pull) -> {
                if (client.origin() == origin) {
                    known.add(pull.request);
                }
            });
        }
        if (known.isEmpty()) {
            return null;
        }
        Request request = pick(known);
        int maxMessages = random.nextBoolean() ? 0 : Math.max(1, request.maxMessages());
        return new Request(request.number(), request.queueId(), request.subscription(), maxMessages, 1_000, 0, 100);
    }

    private Request fresh() {
        ModelQueue queue = pick(ModelTopic.pulled(model));
        int waitMs = random.nextInt(3) == 0 ? 0 : random.nextInt(200);
        int leaseMs = random.nextInt(random.nextInt(4) == 0 ? 20 : 600);
        int maxBytes = model.exactBytes ? 60 * (1 + random.nextInt(10)) : Integer.MAX_VALUE;
        return new Request(
                FIRST_NUMBER + ++model.lastPull,
                queue.id,
                queue.pulls.subscriptionName(),
                1 + random.nextInt(8),
                maxBytes,
                waitMs,
                leaseMs);
    }

    private Action receive(long origin, List<Request> requests) {
        Action action = new Action(new ReceiveCommand(requests)
                .from(
                        Simulation.TENANT,
                        Simulation.GROUP,
                        origin,
                        requests.get(0).number()));
        int[] unknown = new int[1];
        action.before = () -> {
            for (Request request : requests) {
                ModelQueue queue =
                        ModelTopic.pulled(model, request.queueId(), ModelPulls.subscriptionId(request.subscription()));
                if (queue == null) {
                    unknown[0]++;
                } else {
                    queue.pulls.ask(new ClientKey(origin, request.number()), request);
                }
            }
        };
        action.effect = (to, effect) -> {
            assertThat(((ShardEvent.Failed) effect).code()).isEqualTo(ErrorCode.NOT_FOUND);
            unknown[0]--;
        };
        action.after = () -> {
            assertThat(unknown[0]).as("refused pull receives").isZero();
            for (ModelQueue queue : ModelTopic.pulled(model)) {
                assertThat(queue.pulls.all.values()).allMatch(pull -> pull.owed.isEmpty());
            }
        };
        return action;
    }

    /** Receipts that are held, old or never given, some of them twice. */
    private List<Ack> receipts(int max) {
        List<Ack> receipts = new ArrayList<>();
        for (int i = random.nextInt(max); i >= 0; i--) {
            ModelQueue queue = pick(ModelTopic.pulled(model));
            List<Long> held = List.copyOf(queue.pulls.holder.out.keySet());
            long tag = held.isEmpty() || random.nextInt(6) == 0
                    ? 1 + random.nextInt((int) Math.min(1 << 20, queue.pulls.holder.nextTag))
                    : pick(held);
            long position = 0;
            if (random.nextInt(4) == 0 && !queue.pulls.given.isEmpty()) {
                position = pick(List.copyOf(queue.pulls.given.keySet()));
                tag = queue.pulls.given.get(position).tag();
            }
            receipts.add(new Ack(Simulation.GROUP, queue.id, queue.pulls.subscriptionId(), tag, position));
        }
        return receipts;
    }

    /** What a publish acks: mostly nothing. */
    ModelAcks acks() {
        return new ModelAcks(model, random.nextInt(4) == 0 ? receipts(3) : List.of());
    }

    Action settle() {
        List<Settlement> settlements = new ArrayList<>();
        for (Ack receipt : receipts(4)) {
            var what = random.nextInt(3) == 0
                    ? SettleReceiptsCommand.Action.ACK
                    : pick(List.of(SettleReceiptsCommand.Action.values()).subList(0, 5));
            long delayMs =
                    what == SettleReceiptsCommand.Action.EXTEND ? random.nextInt(300) : random.nextInt(4) * 30L - 30;
            settlements.add(new Settlement(
                    receipt.queueId(), receipt.subscriptionId(), receipt.tag(), receipt.position(), what, delayMs));
        }
        return settle(settlements);
    }

    /** Acks everything that pull receives of the queue have. */
    Action ackAll(ModelQueue queue) {
        return settle(queue.pulls.holder.out.keySet().stream()
                .map(tag -> new Settlement(
                        queue.id, queue.pulls.subscriptionId(), tag, 0, SettleReceiptsCommand.Action.ACK, 0))
                .toList());
    }

    private Action settle(List<Settlement> settlements) {
        long origin = new Origin(1 + random.nextInt(9), 1, 0).pack();
        Map<Integer, FailureReason> reasons = model.reasons(settlements.size());
        Action action =
                new Action(new SettleReceiptsCommand(settlements, FailureReasons.of(reasons, settlements.size()))
                        .from(Simulation.TENANT, Simulation.GROUP, origin, 77));
        ShardEvent[] expected = new ShardEvent[1];
        action.before = () -> expected[0] = expect(settlements, reasons);
        action.effect = (to, effect) -> {
            assertThat(to).isEqualTo(origin);
            assertThat(effect).isEqualTo(expected[0]);
            expected[0] = null;
        };
        action.after = () -> assertThat(expected[0]).isNull();
        return action;
    }

    private ShardEvent expect(List<Settlement> settlements, Map<Integer, FailureReason> reasons) {
        BitSet gone = new BitSet();
        int acked = 0;
        for (int i = 0; i < settlements.size(); i++) {
            Settlement settlement = settlements.get(i);
            ModelQueue queue = ModelTopic.pulled(model, settlement.queueId(), settlement.subscriptionId());
            boolean held = queue != null && queue.pulls.settle(settlement, reasons.get(i));
            gone.set(i, !held);
            acked += held && settlement.action().outcome() == Outcome.ACK ? 1 : 0;
        }
        return new ShardEvent.ReceiptsSettled(77, gone, acked);
    }
}
