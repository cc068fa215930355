package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent.ReceiptsSettled;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import java.util.List;
import java.util.function.BiConsumer;

/** Pulled messages that a publish acks in the {@link Model}: all of them, or nothing happens. */
final class ModelAcks {
    final List<Ack> all;
    private final Model model;
    /** So many are told to the gateway. */
    private int applied;

    ModelAcks(Model model, List<Ack> all) {
        this.model = model;
        this.all = all;
    }

    boolean areHeld() {
        return all.stream().allMatch(ack -> {
            ModelQueue queue = ModelTopic.pulled(model, ack.queueId(), ack.subscriptionId());
            return queue != null && queue.pulls.canAck(ack);
        });
    }

    void apply() {
        for (Ack ack : all) {
            applied += ModelTopic.pulled(model, ack.queueId(), ack.subscriptionId())
                            .pulls
                            .ack(ack)
                    ? 1
                    : 0;
        }
    }

    void expectIn(Action publish) {
        BiConsumer<Long, Effect> outcomes = publish.effect;
        Runnable after = publish.after;
        publish.effect = (origin, effect) -> {
            if (effect instanceof ReceiptsSettled settled) {
                assertThat(settled.acked()).isPositive().isEqualTo(applied);
                applied = 0;
            } else {
                outcomes.accept(origin, effect);
            }
        };
        publish.after = () -> {
            assertThat(applied).as("acks that nobody was told of").isZero();
            after.run();
        };
    }
}
