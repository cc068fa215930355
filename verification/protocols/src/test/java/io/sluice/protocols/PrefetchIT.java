package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Declare;
import io.sluice.protocol.frame.Declared;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.PrefetchSet;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The changes of a prefetch that adapters use. */
@ExtendWith(SharedNodes.class)
class PrefetchIT {
    @Test
    void stoppedConsumerKeepsItsMessageAndTheNextOneTakesOver(Account account) throws Exception {
        account.admin("PUT", "/groups/g", "{\"queues\":[{\"name\":\"q\",\"consumerMode\":\"single\"}]}");
        account.connect().publisher("g").publish("q", Message.of("a")).join();
        try (FramePeer first = new FramePeer(account, account.key());
                FramePeer second = new FramePeer(account, account.key())) {
            int handle =
                    first.ask(new Subscribe(1, 0, 0, "g/q"), Subscribed.class).handle();
            second.ask(new Subscribe(1, 10, 0, "g/q"), Subscribed.class);
            assertThat(first.ask(SetPrefetch.answered(2, handle, 0), PrefetchSet.class)
                            .lastTag())
                    .isZero();
            assertThat(first.ask(SetPrefetch.growing(handle, 10), Deliver.class).failureCount())
                    .isZero();
            assertThat(first.ask(SetPrefetch.stop(3, handle), PrefetchSet.class).lastTag())
                    .isEqualTo(1);
            assertThat(second.ask(Declare.inspect(2, "g/q"), Declared.class).consumers())
                    .isEqualTo(1);
            first.send(new Nack(handle, Nack.Outcome.REQUEUE, 0, Ranges.of(1, 1)));
            assertThat(second.next(Deliver.class).failureCount()).isEqualTo(1);
        }
    }
}
