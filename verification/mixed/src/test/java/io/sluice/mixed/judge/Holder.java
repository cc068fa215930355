package io.sluice.mixed.judge;

import io.sluice.mixed.run.Target;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/** A consumer as the judge sees it: the messages that it has got and not settled. */
public final class Holder {
    final Target queue;
    final String subscription;
    final String description;
    final Set<String> ids = new HashSet<>();
    /** A nack, a change or a restart may have taken messages away from it, and no protocol tells which. */
    boolean inDoubt;

    boolean reconnected;
    private Instant certainUntil = Instant.MAX;

    Holder(Target queue, String subscription, String description) {
        this.queue = queue;
        this.subscription = subscription;
        this.description = description;
    }

    public void settling(String body, boolean ack) {
        ids.remove(Ledger.idOf(body));
        inDoubt |= !ack;
    }

    public void reconnected() {
        reconnected = true;
    }

    /** Notes that the node may close the consumer after this time without telling the test. */
    public void mayEndAfter(Duration time) {
        certainUntil = Instant.now().plus(time);
    }

    boolean isInDoubt() {
        return inDoubt || Instant.now().isAfter(certainUntil);
    }

    public void ended() {
        inDoubt = true;
    }

    @Override
    public String toString() {
        return description + (reconnected ? " after a reconnect" : "");
    }
}
