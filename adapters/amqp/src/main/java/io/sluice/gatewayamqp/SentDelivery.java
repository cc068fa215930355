package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp.message.LeavingMessage;
import io.sluice.protocol.Partitions;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

/** A message that the client was sent, until its outcome is passed to the gateway. */
final class SentDelivery {
    final ConsumerLink consumer;

    /** The link may have subscribed again since. */
    final AdapterConsumer source;

    final long tag;
    private final int partition;
    final int bytes;
    final long fingerprint;

    /** In its session. */
    int id;

    private DeliveryState outcome = Released.getInstance();
    private boolean enlisted;
    private boolean settledByClient;

    SentDelivery(ConsumerLink consumer, AdapterConsumer source, long tag, int partition, LeavingMessage message) {
        this.partition = partition;
        this.consumer = consumer;
        this.source = source;
        this.tag = tag;
        this.bytes = message.storedBytes();
        this.fingerprint = message.fingerprint();
    }

    void update(@Nullable DeliveryState state, boolean settled) {
        settledByClient = settled;
        if (enlisted) {
            return;
        }
        LinkSettings.outcome(consumer, state);
        if (state instanceof TransactionalState pending && pending.getOutcome() instanceof DeliveryState wanted) {
            consumer.link.container.transactions.find(pending.getTxnId()).enlist(this);
            outcome = plain(wanted);
            enlisted = true;
            consumer.enlisted(1);
        } else if (state instanceof Outcome || settled) {
            outcome = state instanceof Outcome ? plain(state) : consumer.defaultOutcome;
            consumer.settle(source, tag, tagOutcome(), reasonOf(state));
            finish();
        }
    }

    /** Returns the condition and the description of a rejection's error, or an empty string. */
    private static String reasonOf(@Nullable DeliveryState state) {
        ErrorCondition error = state instanceof Rejected rejected ? rejected.getError() : null;
        return error == null
                ? ""
                : Stream.of(error.getCondition(), error.getDescription())
                        .filter(Objects::nonNull)
                        .map(Object::toString)
                        .collect(Collectors.joining(": "));
    }

    /** The outcome without the client's annotations, which may be large. Unknown outcomes release. */
    static DeliveryState plain(DeliveryState state) {
        if (state instanceof Modified modified) {
            return new Modified(modified.isDeliveryFailed(), modified.isUndeliverableHere());
        }
        if (state instanceof Rejected) {
            return new Rejected();
        }
        return state instanceof Accepted ? state : Released.getInstance();
    }

    /** Called once, when the outcome is to take effect. */
    TagOutcome tagOutcome() {
        if (outcome instanceof Accepted) {
            return TagOutcome.ACK;
        }
        if (outcome instanceof Rejected) {
            return TagOutcome.DISCARD;
        }
        if (outcome instanceof Modified modified && modified.isUndeliverableHere()) {
            return consumer.returns().givenUp(fingerprint, modified.isDeliveryFailed());
        }
        if (outcome instanceof Modified modified && modified.isDeliveryFailed()) {
            return TagOutcome.REQUEUE;
        }
        // With each rollback a client releases what it has prefetched, through no fault of these messages.
        return consumer.transacted ? TagOutcome.RELEASE : consumer.returns().released(fingerprint);
    }

    void committed() {
        finish();
        consumer.enlisted(-1);
    }

    /** A delivery that the client has not settled stays with the client. */
    void rolledBack() {
        enlisted = false;
        if (settledByClient) {
            consumer.settle(source, tag, TagOutcome.REQUEUE);
            finish();
        }
        consumer.enlisted(-1);
    }

    private void finish() {
        consumer.finished(this);
        if (!settledByClient) {
            consumer.link.session.settleSent(id, outcome);
        }
    }

    /** The group in which a transaction can settle it. */
    String group() {
        return Partitions.group(Partitions.home(consumer.queue.group()), partition);
    }
}
