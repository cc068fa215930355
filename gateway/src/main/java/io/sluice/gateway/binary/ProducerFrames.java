package io.sluice.gateway.binary;

import io.sluice.gateway.spi.Producer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Unrouted;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tells a binary client of one producer. <em>Confined to:</em> its event loop. */
final class ProducerFrames implements Producer.Listener {
    private final FrameLink link;
    private @Nullable Producer producer;

    ProducerFrames(FrameLink link) {
        this.link = link;
    }

    void open(OpenProducer open, FrameRequests requests) {
        int id = open.requestId();
        Producer.Wish wish = new Producer.Wish(open.group(), open.producerName(), open.rejectOverRate(), false);
        requests.ask(id, session -> session.openProducer(wish, this), it -> {
            producer = it;
            return new ProducerOpened(id, it.handle(), it.nextSequence() - 1, it.creditLimit(), it.rejectsOverRate());
        });
    }

    private int handle() {
        return Objects.requireNonNull(producer).handle();
    }

    @Override
    public void creditRaised() {
        link.send(new PublishCredit(handle(), Objects.requireNonNull(producer).creditLimit()));
    }

    @Override
    public void confirmed(Ranges sequences, long firstOffset) {
        link.send(new Confirm(handle(), sequences, firstOffset));
    }

    @Override
    public void rejected(long first, long last, Refusal refusal) {
        link.send(new Reject(handle(), first, last, refusal.code, refusal.reason, refusal.retryAfterMs));
    }

    @Override
    public void unrouted(long sequence, int firstIndex, int count) {
        link.send(new Unrouted(handle(), sequence, firstIndex, count));
    }

    @Override
    public void closed(Refusal why) {
        link.send(new ProducerClosed(handle(), why.code, why.reason));
    }
}
