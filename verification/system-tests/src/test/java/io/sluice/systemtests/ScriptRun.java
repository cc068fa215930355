package io.sluice.systemtests;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.DeadLetter;
import io.sluice.systemtests.QueueScript.Action;
import io.sluice.systemtests.QueueScript.Job;
import io.sluice.systemtests.QueueScript.KeyHistory;
import io.sluice.systemtests.QueueScript.Round;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Plays a {@link QueueScript} on one queue, with a publisher and two workers of one language, and records what they
 * see. No step blocks, so a delivery to one worker is noticed while the other one is held up.
 *
 * <p><em>Confined to:</em> the thread of {@link #play}. Other threads add steps.
 */
final class ScriptRun {
    /** The node of workers that crash. It never restarts, and no other worker uses it. */
    static final int CRASH_NODE = 2;

    private static final int PATIENCE_S = 45;
    /** If a prefetched message had a timer of its own, that would end in this time too. */
    private static final int HANG_BEYOND_TIMEOUT_MS = 500;

    /** Completes when the clients are ready, or the run has ended. */
    final CompletableFuture<Void> awaitsBegin = new CompletableFuture<>();
    /** Completes when the run waits for the restart of its node, or has ended. */
    final CompletableFuture<Void> awaitsRestart = new CompletableFuture<>();

    final KeyHistory history;
    final List<String> problems = new ArrayList<>();
    /** Everything that the clients said and were told, for the message of a failure. */
    final List<String> trace = new ArrayList<>();

    private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
    private final Map<String, Job> jobs = new HashMap<>();
    private final Map<String, Integer> deliveryCounts = new HashMap<>();
    private final Map<String, Client> keyHolders = new HashMap<>();
    private final Set<String> unfinished = new LinkedHashSet<>();
    private final List<Client> opened = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private final Stage stage;
    private final DrivenClients clients;
    private final QueueScript script;
    private final String group;
    private Runnable afterHang = () -> {};
    private int roundIndex;

    /**
     * What the runs of one seed share.
     *
     * @param observer reads the dead letters
     * @param firstNode 0 or 1: where the clients begin, unless their script has crashes
     * @param begun completes when the clients of all runs are ready
     * @param restarted completes when that node has stopped and started again
     */
    record Stage(
            Vertx vertx,
            TestCluster cluster,
            String tenant,
            SluiceClient observer,
            int firstNode,
            CompletableFuture<Void> begun,
            CompletableFuture<Void> restarted) {}

    /** @param group has the script's queue as {@code jobs} */
    ScriptRun(Stage stage, DrivenClients clients, QueueScript script, String group) {
        this.stage = stage;
        this.clients = clients;
        this.script = script;
        this.group = group;
        this.history = script.newHistory();
        for (Job job : script.allJobs()) {
            jobs.put(job.name(), job);
            unfinished.add(job.name());
        }
    }

    void play() {
        try {
            Eventually.answered(this::readDeadLetters);
            Client publisher = new Client();
            clients.tell(publisher.id, "publisher", publisher.relay.port());
            addWorker();
            addWorker();
            stepUntil(() -> opened.stream().allMatch(client -> client.ready));
            awaitsBegin.complete(null);
            stage.begun().join();
            publishRound();
            stepUntil(unfinished::isEmpty);
            awaitAllOut("jobs");
            awaitAllOut(script.deadLetterQueue());
            // Nothing more is on its way, but a repeated delivery may have arrived.
            stepUntil(steps::isEmpty);
        } catch (AssertionError | RuntimeException | InterruptedException e) {
            problems.add(e.toString());
        } finally {
            awaitsBegin.complete(null);
            awaitsRestart.complete(null);
            opened.forEach(client -> clients.tell(client.id, "close"));
        }
    }

    /** After {@link #play}, once the clients have closed. */
    void closeRelays() {
        opened.forEach(client -> client.relay.close());
    }

    private void stepUntil(BooleanSupplier done) throws InterruptedException {
        while (!done.getAsBoolean()) {
            Runnable step = steps.poll(PATIENCE_S, TimeUnit.SECONDS);
            if (step == null) {
                throw new AssertionError("stalled in round " + roundIndex + "; unfinished: " + unfinished);
            }
            step.run();
        }
    }

    /** The server must have counted each settlement, and each message once. */
    private void awaitAllOut(String queue) {
        JsonObject[] figures = {new JsonObject()};
        Eventually.holds(
                () -> {
                    figures[0] = figuresOf(queue);
                    return figures[0].getLong("in").equals(figures[0].getLong("out"));
                },
                () -> "messages stay in " + figures[0]);
    }

    private JsonObject figuresOf(String queue) throws IOException {
        return stage.cluster().queue(CRASH_NODE, stage.tenant(), group + "/" + queue);
    }

    private void publishRound() {
        Round round = script.rounds.get(roundIndex);
        Client publisher = opened.get(0);
        note("round " + roundIndex + ": " + round);
        if (round.losesConfirms()) {
            publisher.relay.cutAtNextAnswer();
        }
        round.jobs().forEach(job -> clients.tell(publisher.id, "publish", group + "/jobs", job.key(), job.name()));
    }

    private void nextRound() {
        if (++roundIndex < script.rounds.size()) {
            publishRound();
        }
    }

    private void addWorker() {
        Client worker = new Client();
        clients.tell(worker.id, "worker", worker.relay.port(), group + "/jobs", script.prefetch, script.subscription());
    }

    private void delivered(Client worker, Job job, int deliveryCount) {
        history.delivered(job, deliveryCount);
        Client holder = keyHolders.put(job.key(), worker);
        if (holder != null) {
            problems.add(worker.id + " got " + job.name() + " while " + holder.id + " worked on key " + job.key());
        }
        int attempt = deliveryCounts.merge(job.name(), 1, Integer::sum) - 1;
        // A delivery too many is in the history already.
        Action action = attempt < job.actions().size() ? job.actions().get(attempt) : Action.ACK;
        Runnable act = () -> act(worker, job, action);
        Round round = roundIndex < script.rounds.size() ? script.rounds.get(roundIndex) : null;
        if (round != null && round.named().equals(job) && round.attempt() == attempt) {
            inject(round, worker, act);
        } else {
            act.run();
        }
    }

    private void inject(Round round, Client worker, Runnable act) {
        note(worker.id + " meets " + round.fault());
        Runnable actAndGoOn = () -> {
            act.run();
            nextRound();
        };
        if (round.movesWorker()) {
            worker.moveOn();
        }
        switch (round.fault()) {
            case NONE -> actAndGoOn.run();
            case CUT -> {
                worker.afterReconnect = actAndGoOn;
                worker.relay.cutAll();
            }
            case LOST_SETTLEMENT -> {
                worker.afterReconnect = this::nextRound;
                worker.relay.cutAtNextRequest();
                act.run();
            }
            case LOST_ANSWER -> {
                worker.afterReconnect = this::nextRound;
                worker.relay.cutAtNextAnswer();
                act.run();
            }
            case RESTART -> {
                opened.stream().filter(other -> !other.equals(worker)).forEach(Client::moveOn);
                var unused = stage.restarted().thenRun(() -> steps.add(actAndGoOn));
                awaitsRestart.complete(null);
            }
        }
    }

    private void act(Client worker, Job job, Action action) {
        note(worker.id + " does " + action + " with " + job.name());
        keyHolders.remove(job.key(), worker);
        switch (action) {
            case CRASH -> {
                // A node sees no more of a killed process: its connection ends without a word, and none follows.
                worker.relay.block(true);
                worker.relay.cutAll();
                clients.tell(worker.id, "close");
                addWorker();
            }
            case FORGET -> {
                // The worker gets nothing for several timeouts, so another one takes its place.
                clients.tell(worker.id, "decide", "forget");
                addWorker();
            }
            case HANG ->
                afterHang = () -> CompletableFuture.delayedExecutor(HANG_BEYOND_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .execute(() -> steps.add(() -> act(worker, job, Action.ACK)));
            default -> clients.tell(worker.id, "decide", action.name().toLowerCase(Locale.ROOT));
        }
        if (script.leavesNoDeadLetter(action)) {
            unfinished.remove(job.name());
        }
    }

    private Consumer readDeadLetters() {
        String queue = group + "/" + script.deadLetterQueue();
        return stage.observer()
                .consumer(queue, ConsumerOptions.DEFAULT.withAutoAck(true), letter -> steps.add(() -> died(letter)));
    }

    private void died(Delivery letter) {
        Job job = job(new String(letter.body(), StandardCharsets.UTF_8));
        DeadLetter cause = Objects.requireNonNull(letter.deadLetter());
        note(job.name() + " is dead: " + cause);
        history.died(job, cause.reason(), cause.failureCount(), cause.deliveryCount());
        if (!cause.queue().equals("jobs") || !letter.key().equals(job.key())) {
            problems.add(job.name() + " is a dead letter of " + cause.queue() + " with the key " + letter.key());
        }
        unfinished.remove(job.name());
        if (job.actions().contains(Action.HANG)) {
            afterHang.run();
        }
    }

    private Job job(String name) {
        return Objects.requireNonNull(jobs.get(name), name);
    }

    private void note(String event) {
        trace.add((System.nanoTime() - startNs) / 1_000_000 + " ms: " + event);
    }

    /** A publisher or worker, which reaches the nodes through a relay of its own. */
    private final class Client {
        private final String id = clients.add(words -> steps.add(() -> heard(words)));
        private int node = script.kind.crashes() ? CRASH_NODE : stage.firstNode();
        private final Relay relay = Eventually.answered(() -> new Relay(stage.vertx(), port()));
        private @Nullable Runnable afterReconnect;
        private boolean ready;

        Client() {
            opened.add(this);
        }

        private int port() {
            return clients.portOf(stage.cluster().node(node));
        }

        /** Its next connection goes to another node. */
        void moveOn() {
            node = 1 - node;
            relay.leadTo(port());
        }

        private void heard(List<String> words) {
            note(id + " " + String.join(" ", words));
            switch (words.get(0)) {
                case "ready" -> ready = true;
                case "got" -> delivered(this, job(words.get(1)), Integer.parseInt(words.get(2)));
                case "connected" -> reconnected();
                case "failed" -> throw new AssertionError(id + " " + String.join(" ", words));
                default -> {}
            }
        }

        private void reconnected() {
            Runnable next = afterReconnect;
            afterReconnect = null;
            if (next != null) {
                next.run();
            }
        }
    }
}
