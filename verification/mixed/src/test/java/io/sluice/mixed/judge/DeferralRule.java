package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Target;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * No reader sees a scheduled message before it is due, a prepared one before its commit, or a dropped one. A confirmed
 * one waits until it is decided, and the first decision wins. Once it is due or committed, {@link MessageRule} looks
 * for it.
 */
public final class DeferralRule {
    /** A message with a longer delay is never due within a run. */
    public static final int MAX_SHORT_DELAY_MS = 1_000;

    private static final int RECENT_COUNT = 3;

    private final Ledger ledger;
    private final MessageRule messages;
    private final Map<String, Deferred> byId = new LinkedHashMap<>();

    /** One scheduled or prepared message. Its id is that of its body. */
    public static final class Deferred {
        public final String body;
        public final Target queue;
        private final String key;
        private final boolean prepared;
        private long dueMs;
        private boolean stored;
        private int commitCount;
        private String outcome = "";

        /** Whether a change may have removed it, or restored an earlier state. */
        private boolean inDoubt;

        private Deferred(String body, Operation operation) {
            this.body = body;
            this.queue = operation.target();
            this.key = operation.key();
            this.prepared = operation.name().equals("prepare");
            this.dueMs = System.currentTimeMillis() + operation.number("afterMs");
        }

        public String id() {
            return Ledger.idOf(body);
        }

        private boolean isDropped() {
            return outcome.equals("cancelled") || outcome.equals("rolled-back");
        }
    }

    DeferralRule(Ledger ledger, MessageRule messages) {
        this.ledger = ledger;
        this.messages = messages;
    }

    /** Call it before the message is sent. */
    public Deferred write(Operation operation) {
        Deferred message = new Deferred(ledger.write(operation.target(), 0), operation);
        byId.put(message.id(), message);
        return message;
    }

    public void stored(Deferred message) {
        message.stored = true;
        storedWithoutId(message);
    }

    /** The node has chosen the message's id, so no operation can decide it. */
    public void storedWithoutId(Deferred message) {
        if (!message.prepared && message.dueMs <= System.currentTimeMillis() + MAX_SHORT_DELAY_MS) {
            messages.confirmed(ledger.entry(message.id()), true);
        }
    }

    /** Returns one of the latest confirmed messages of a kind, or null. */
    public @Nullable Deferred recent(boolean prepared, int age) {
        List<Deferred> all = byId.values().stream()
                .filter(each -> each.stored && each.prepared == prepared)
                .toList();
        return all.isEmpty() ? null : all.get(all.size() - 1 - age % Math.min(RECENT_COUNT, all.size()));
    }

    /** A check has returned this message. */
    public Deferred checked(Operation operation, String id) {
        Deferred message = byId.get(id);
        if (message == null || !message.prepared || !message.key.equals(operation.key())) {
            throw new Finding(Finding.Rule.PERMISSIONS, "a check gets " + id + ", which its key has not prepared");
        } else if (!message.outcome.isEmpty() && !message.inDoubt) {
            throw broken("a check gets " + id + ", which is " + message.outcome);
        }
        return message;
    }

    /** Call it before the decision is sent, since a decision without a response may count. */
    public void deciding(Deferred message, String decision) {
        message.outcome = message.inDoubt ? "" : message.outcome;
        if (decision.equals("commit")) {
            message.commitCount++;
        } else if (decision.equals("cancel")) {
            Ledger.Entry entry = ledger.entry(message.id());
            // One that a census has listed was due, and must stay accounted for.
            entry.confirmed &= entry.seen;
        }
    }

    /** Call it before the request is sent. */
    public void makingDue(Deferred message) {
        message.dueMs = 0;
    }

    /** @param outcome null if the response has none */
    public void replaced(Deferred message, boolean hadPredecessor, @Nullable String outcome) {
        if (outcome != null && !outcome.equals(hadPredecessor ? "replaced" : "scheduled")) {
            throw broken("the replacement by " + message.id() + " has the outcome " + outcome);
        }
    }

    /** A commit was refused, so it has not counted. */
    public void commitRefused(Deferred message) {
        message.commitCount--;
    }

    public void decided(Deferred message, String outcome) {
        Ledger.Entry entry = ledger.entry(message.id());
        boolean first = message.outcome.isEmpty();
        if (outcome.equals("unknown")) {
            if (message.stored && !message.inDoubt) {
                throw broken("lost: " + message.id() + " of " + message.queue + " was confirmed, and is unknown");
            }
            return;
        } else if (!first && !message.outcome.equals(outcome)) {
            throw broken(message.id() + " was " + message.outcome + ", and is now " + outcome);
        }
        message.outcome = outcome;
        if (!message.isDropped()) {
            shown(message.id(), "the outcome " + outcome);
        } else if (entry.seen && !message.inDoubt) {
            throw broken(message.id() + " is " + outcome + " after it has entered its queue");
        }
        if (outcome.equals("too-late")) {
            entry.confirmed = true;
        } else if (outcome.equals("committed") && first && message.commitCount == 1 && !entry.confirmed) {
            messages.confirmed(entry, true);
        }
    }

    void shown(String id, String reader) {
        Deferred message = byId.get(id);
        if (message == null) {
            return;
        } else if (message.isDropped()) {
            throw broken(reader + " shows " + id + ", which is " + message.outcome);
        } else if (message.prepared ? message.commitCount == 0 : System.currentTimeMillis() < message.dueMs) {
            throw broken("early: " + reader + " shows " + id + " before it is due or committed");
        }
    }

    void changed(Operation operation) {
        if (operation.name().matches("(?i).*(delete|purge|import|merge).*")) {
            byId.values().forEach(message -> message.inDoubt = true);
        }
    }

    void check(Census before, Census now) {
        for (Deferred message : byId.values()) {
            String group = message.queue.group();
            message.inDoubt |=
                    !now.queues().containsKey(message.queue) || before.inMemory(group) || now.inMemory(group);
        }
        now.queues()
                .forEach((queue, state) -> state.messages().forEach(each -> shown(each.id(), "a peek at " + queue)));
    }

    private static Finding broken(String text) {
        return new Finding(Finding.Rule.MESSAGES, "scheduled and prepared messages: " + text);
    }
}
