package io.sluice.gatewayamqp;

import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;

/**
 * The queue that an address leads to.
 *
 * @param subscription the one durable subscription of it that is meant, or empty
 * @param actsAsQueue whether its receivers compete
 * @param exclusive whether it ends with a connection
 */
record FoundQueue(
        QueueAddress queue, String subscription, boolean actsAsQueue, QueueOptions options, boolean exclusive) {
    /** @throws AmqpFault if the client expects another form */
    static FoundQueue of(AmqpAddress address, QueueOptions options, boolean exclusive) {
        GroupForm actual = options.get(QueueOption.FORM);
        boolean work = actual == GroupForm.WORK;
        if (!work && !address.member().isEmpty()) {
            return new FoundQueue(
                    address.queue(),
                    MappedNames.subscription(address.member()),
                    /* actsAsQueue= */ false,
                    options,
                    exclusive);
        }
        boolean mayActAsQueue =
                work || !options.get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
        if (address.form() == GroupForm.TOPIC ? work : address.form() != null && !mayActAsQueue) {
            throw new AmqpFault(
                    AmqpFault.NOT_FOUND,
                    address.queue() + " has the queue type " + actual + ": use it as a " + (work ? "queue" : "topic")
                            + ", or choose another name");
        }
        return new FoundQueue(address.queue(), "", work || address.form() == GroupForm.WORK, options, exclusive);
    }

    /** An exclusive queue of another connection. This one can only send to it. */
    static FoundQueue ofOthers(AmqpAddress address) {
        return new FoundQueue(
                address.queue(), "", /* actsAsQueue= */ true, QueueOptions.DEFAULT, /* exclusive= */ true);
    }

    boolean isWorkQueue() {
        return options.get(QueueOption.FORM) == GroupForm.WORK;
    }
}
