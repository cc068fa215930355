package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.machine.ModelQueue.Message;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How a {@link ModelQueue} sends its dead letters back: follows the machine in how many, and says which. */
final class ModelRedrive {
    private final ModelQueue queue;
    private long toQueueId;
    private long endPosition;
    private long moved;
    /** The position behind the last message without a target that the redrive has passed. It does not go back. */
    private long nextPosition;

    ModelRedrive(ModelQueue queue) {
        this.queue = queue;
    }

    /** @param to 0 for the queue that each came from */
    void begin(long to) {
        toQueueId = to;
        endPosition = queue.nextPosition;
        moved = 0;
        nextPosition = 0;
    }

    void follow(Model model, long movedNow) {
        while (moved < movedNow) {
            assertThat(queue.lanes.exist())
                    .as("the model has no order for a redrive from lanes")
                    .isFalse();
            Message next = nextMovable(model).orElseThrow();
            assertThat(sendBack(model, next, toQueueId)).as("room for %s", next).isTrue();
            moved++;
            // A step ends only at the next message that has a target.
            Long passed = queue.idle.lowerKey(
                    nextMovable(model).map(each -> each.position).orElse(endPosition));
            nextPosition = passed == null ? nextPosition : Math.max(nextPosition, passed + 1);
        }
    }

    private Optional<Message> nextMovable(Model model) {
        return queue.idle.tailMap(nextPosition, true).values().stream()
                .filter(each -> each.position < endPosition && target(model, each, toQueueId) != null)
                .findFirst();
    }

    private static @Nullable ModelQueue target(Model model, Message message, long to) {
        return model.queues.get(to == 0 ? message.diedIn : to);
    }

    /** @return false where it has nowhere to go, or does not fit */
    static boolean sendBack(Model model, Message message, long to) {
        ModelQueue target = target(model, message, to);
        if (target == null || target.held() >= target.bound()) {
            return false;
        }
        message.queue.idle.remove(message.position);
        message.moved = false;
        message.diedIn = 0;
        message.reason = "";
        target.takeOver(model, message);
        return true;
    }
}
