package io.sluice.systemtests;

import io.sluice.protocol.DeadLetterReason;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * What is published to a queue, what two workers do with each delivery, and when their connections break. All of it is
 * tied to named messages, so the history of each key follows from the seed alone.
 *
 * <p>The next round is published once the fault of a round has happened. So a worker that has a message of that round
 * has resumed, and no fault hits a resume. That would lose the consumer, also in a plain queue.
 */
final class QueueScript {
    static final int MAX_DELIVERIES = 3;

    private static final List<String> FORMS = List.of("work", "topic", "stream");
    /** Every other message must be settled within this time, also on a busy machine. */
    private static final int ACK_TIMEOUT_MS = 4_000;

    private static final List<Integer> PREFETCHES = List.of(2, 5, 10, 100);
    private static final int KEY_COUNT = 7;
    private static final int JOBS_PER_ROUND = 10;

    /**
     * The subject of a script. Without {@code prefetches}, its workers have a prefetch of 1. With {@code returns}, they
     * also nack and release messages at random.
     */
    enum Kind {
        CUTS(true, false),
        CUTS_AND_RETURNS(true, true),
        /** Without {@code orderByKey}, so each message has its own key. */
        CUTS_WITHOUT_ORDER(true, true),
        CRASHES(false, true),
        /** Crashes with {@code poison} in place of a dead-letter queue. */
        POISON(false, true),
        /** Workers leave messages unsettled until {@code ackTimeoutMs}. */
        TIMEOUTS(false, true),
        /** A handler blocks beyond {@code ackTimeoutMs}, while prefetched messages wait behind it. */
        HANG(true, false),
        RESTART(true, false),
        RESTART_AND_RETURNS(true, true);

        final boolean prefetches;
        final boolean returns;

        Kind(boolean prefetches, boolean returns) {
            this.prefetches = prefetches;
            this.returns = returns;
        }

        boolean crashes() {
            return this == CRASHES || this == POISON;
        }
    }

    /** What a worker does with one delivery. */
    enum Action {
        ACK,
        NACK,
        RELEASE,
        DISCARD,
        CRASH,
        /** Goes on without settling. */
        FORGET,
        /** Blocks until the message is a dead letter, and then acks it. */
        HANG
    }

    /** What happens to the connection of the worker that has a message in hand. */
    enum Fault {
        NONE,
        /** It breaks, and the worker settles over the next one. */
        CUT,
        /** It breaks, and the settlement is lost. */
        LOST_SETTLEMENT,
        /** The settlement arrives, but the answer and further deliveries are lost. */
        LOST_ANSWER,
        /** Its node stops in order and starts again. */
        RESTART
    }

    /** A message, with one action for each of its deliveries. */
    record Job(String key, String name, List<Action> actions) {}

    /**
     * @param named the fault happens at this job's delivery with the index {@code attempt}
     * @param movesWorker whether the worker then connects to another node
     * @param losesConfirms whether the publisher's connection breaks too
     */
    record Round(List<Job> jobs, Job named, int attempt, Fault fault, boolean movesWorker, boolean losesConfirms) {}

    final Kind kind;
    final long seed;
    final int prefetch;
    final List<Round> rounds = new ArrayList<>();
    private final String form;
    private final Random random;
    private int jobCount;

    QueueScript(Kind kind, long seed) {
        this.kind = kind;
        this.seed = seed;
        this.form = FORMS.get(Math.floorMod(seed + kind.ordinal(), FORMS.size()));
        this.prefetch = kind.prefetches ? PREFETCHES.get(Math.floorMod(seed + kind.ordinal(), PREFETCHES.size())) : 1;
        this.random = new Random(new Random(seed).nextLong() + kind.ordinal());
        switch (kind) {
            case CUTS, CUTS_AND_RETURNS, CUTS_WITHOUT_ORDER -> addCuts();
            case CRASHES, POISON -> addFailures(Action.CRASH, List.of(Action.NACK, Action.CRASH, Action.CRASH));
            case TIMEOUTS -> addFailures(Action.FORGET, List.of(Action.NACK, Action.NACK, Action.FORGET));
            case HANG -> addHang();
            case RESTART, RESTART_AND_RETURNS -> addRound(Fault.RESTART, true, namedActions());
        }
        addRound(Fault.NONE, false, actions());
    }

    /** Each way to break, with a return to the same node and to another one. */
    private void addCuts() {
        List<Fault> faults = List.of(Fault.CUT, Fault.LOST_SETTLEMENT, Fault.LOST_ANSWER);
        List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3, 4, 5));
        Collections.shuffle(order, random);
        for (int each : order) {
            Fault fault = faults.get(each / 2);
            boolean losesAck = fault == Fault.LOST_SETTLEMENT && !kind.returns;
            addRound(fault, each % 2 == 0, losesAck ? List.of(Action.ACK) : namedActions());
        }
    }

    /** One message fails once in that way, and another becomes a dead letter by it, ahead of its key's next one. */
    private void addFailures(Action failure, List<Action> fatalActions) {
        List<Action> fatal = new ArrayList<>(fatalActions);
        Collections.shuffle(fatal.subList(0, MAX_DELIVERIES - 1), random);
        List<Job> jobs = jobs();
        int first = random.nextInt(jobs.size());
        jobs.add(first, job("fatal", fatal));
        jobs.add(first + 1 + random.nextInt(jobs.size() - first), job("fatal", actions()));
        jobs.add(random.nextInt(jobs.size()), job(key(), List.of(failure, Action.NACK, Action.NACK)));
        rounds.add(new Round(jobs, jobs.get(0), 0, Fault.NONE, false, false));
    }

    /** The message is alone in its key. A timeout would take later ones back unnoticed, and they would run twice. */
    private void addHang() {
        Job hanging = job("hanging", List.of(Action.NACK, Action.NACK, Action.HANG));
        rounds.add(new Round(List.of(hanging), hanging, MAX_DELIVERIES - 1, Fault.NONE, false, false));
        addRound(Fault.NONE, false, actions());
    }

    private void addRound(Fault fault, boolean movesWorker, List<Action> namedActions) {
        List<Job> jobs = jobs();
        Job named = job(key(), namedActions);
        jobs.add(random.nextInt(JOBS_PER_ROUND / 2), named);
        boolean cuts = fault != Fault.NONE && fault != Fault.RESTART;
        int attempt = random.nextInt(namedActions.size());
        rounds.add(new Round(jobs, named, attempt, fault, movesWorker, cuts && random.nextInt(3) == 0));
    }

    private List<Job> jobs() {
        List<Job> jobs = new ArrayList<>();
        while (jobs.size() < JOBS_PER_ROUND) {
            jobs.add(job(key(), actions()));
        }
        return jobs;
    }

    private Job job(String key, List<Action> actions) {
        return new Job(key, "m" + ++jobCount, actions);
    }

    private String key() {
        return "k" + (kind == Kind.CUTS_WITHOUT_ORDER ? jobCount : random.nextInt(KEY_COUNT));
    }

    /** A message that uses up its failures shows each failure too many or too few in the number of its deliveries. */
    private List<Action> namedActions() {
        return kind.returns ? Collections.nCopies(MAX_DELIVERIES, Action.NACK) : actions();
    }

    /** A message that has failed is likely to fail again, so that many come to their last attempt. */
    private List<Action> actions() {
        List<Action> actions = new ArrayList<>();
        int failureCount = 0;
        while (kind.returns && failureCount < MAX_DELIVERIES && random.nextInt(failureCount + 3) > 1) {
            actions.add(random.nextInt(4) == 0 ? Action.RELEASE : Action.NACK);
            failureCount = Collections.frequency(actions, Action.NACK);
        }
        if (failureCount < MAX_DELIVERIES) {
            actions.add(random.nextBoolean() ? Action.ACK : Action.DISCARD);
        }
        return actions;
    }

    List<Job> allJobs() {
        return rounds.stream().flatMap(round -> round.jobs().stream()).toList();
    }

    JsonObject queueOptions() {
        JsonObject options = JsonObject.of(
                "form", form, "maxDeliveries", MAX_DELIVERIES, "orderByKey", kind != Kind.CUTS_WITHOUT_ORDER);
        if (kind == Kind.TIMEOUTS || kind == Kind.HANG) {
            options.put("ackTimeoutMs", ACK_TIMEOUT_MS);
        }
        return kind == Kind.POISON ? options.put("poison", "dead-letter") : options.put("deadLetterQueue", "dead");
    }

    String deadLetterQueue() {
        return kind == Kind.POISON ? "amq.dead-letters" : "dead";
    }

    /** The last words of a worker's command: the subscription, and whether it is durable. */
    String subscription() {
        return form.equals("work") ? "" : "workers " + kind.returns;
    }

    /** With {@code poison}, a discarded message is dropped. */
    boolean leavesNoDeadLetter(Action last) {
        return last == Action.ACK || last == Action.DISCARD && kind == Kind.POISON;
    }

    /** The history that the manual promises. */
    KeyHistory expected() {
        KeyHistory history = newHistory();
        for (Job job : allJobs()) {
            List<Action> actions = job.actions();
            for (int count = 1; count <= actions.size(); count++) {
                history.delivered(job, count);
            }
            Action last = actions.get(actions.size() - 1);
            if (!leavesNoDeadLetter(last)) {
                DeadLetterReason reason = last == Action.DISCARD ? DeadLetterReason.DISCARDED : DeadLetterReason.FAILED;
                int failureCount = last == Action.DISCARD ? Math.min(MAX_DELIVERIES, actions.size()) : MAX_DELIVERIES;
                history.died(job, reason, failureCount, actions.size());
            }
        }
        return history;
    }

    /**
     * A returned message takes prefetched ones along, and that counts as their delivery. How many there are depends on
     * timing, also in a plain queue. Only such scripts leave out the delivery count that a message shows.
     */
    KeyHistory newHistory() {
        return new KeyHistory(prefetch == 1 || !kind.returns, new TreeMap<>());
    }

    /** For each key, the calls of handlers and the dead letters, in their order. */
    record KeyHistory(boolean hasDeliveryCounts, Map<String, List<String>> lists) {
        void delivered(Job job, int deliveryCount) {
            add("deliveries of " + job.key(), job.name(), deliveryCount);
        }

        void died(Job job, DeadLetterReason reason, int failureCount, int deliveryCount) {
            // For a discarded message, the server derives the failure count from the delivery count.
            boolean isExact = hasDeliveryCounts || reason != DeadLetterReason.DISCARDED;
            String failures = isExact ? " failures=" + failureCount : "";
            add("dead letters of " + job.key(), job.name() + " " + reason + failures, deliveryCount);
        }

        private void add(String list, String entry, int deliveryCount) {
            lists.computeIfAbsent(list, any -> new ArrayList<>())
                    .add(hasDeliveryCounts ? entry + " #" + deliveryCount : entry);
        }
    }

    @Override
    public String toString() {
        return kind + " (" + form + ", prefetch " + prefetch + ", -Dsluice.test.seed=" + seed + ")";
    }
}
