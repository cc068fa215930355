package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A producer that speaks JSON over a WebSocket (docs/reference/protocol.md): it numbers its messages, and
 * publishes again after a lost connection what has no outcome. One that is not answered goes to the next node. Runs on
 * a thread of its own.
 */
final class JsonFeeder implements ChaosProducer {
    private static final int TURN_MS = 50;
    private static final int BODY_BYTES = 100;
    /** Messages of so many turns may be open. Each new connection repeats them all, which slows a busy node further. */
    private static final int OPEN_TURNS = 60;

    private static final long SILENCE_NS = 2_500_000_000L;
    private static final long LAST_OUTCOME_NS = 90_000_000_000L;

    private final Stage stage;
    private final Vertx vertx;
    private final Feeder.Where where;
    private final double perTurn;
    private final ProducerHistory lane;
    /** Messages without an outcome by their sequences. Guarded by this. */
    private final TreeMap<Long, Integer> open = new TreeMap<>();

    private @Nullable JsonLine line;
    private long lastSequence;
    private boolean ready;
    private boolean again;
    private long heardNs;
    /** Connections given up as silent since the last confirm. */
    private int silences;

    private volatile boolean stopping;
    private volatile boolean goingHome;
    private volatile boolean sentAway;

    JsonFeeder(Stage stage, Vertx vertx, Feeder.Where where, double perSecond) {
        this.stage = stage;
        this.vertx = vertx;
        this.where = where;
        this.perTurn = perSecond * TURN_MS / 1_000;
        this.lane = stage.judge().lane(where.tenant(), where.sources(), where.byKey());
    }

    @Override
    public void stop() {
        stopping = true;
    }

    @Override
    public void goHome() {
        goingHome = true;
    }

    @Override
    public void run() {
        long deadlineNs = Long.MAX_VALUE;
        try {
            for (int node = where.node(); System.nanoTime() < deadlineNs && !(stopping && isIdle()); node++) {
                deadlineNs = stopping ? Math.min(deadlineNs, System.nanoTime() + LAST_OUTCOME_NS) : deadlineNs;
                node = goingHome ? where.node() : node;
                goingHome = false;
                feedThrough(node % stage.cluster().size(), deadlineNs);
                Thread.sleep(200);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (!isIdle()) {
            stage.judge().violation(Kind.STUCK, "JSON producer " + where + " had no outcome for all its messages");
        }
    }

    private synchronized boolean isIdle() {
        return open.isEmpty();
    }

    private void feedThrough(int node, long deadlineNs) throws InterruptedException {
        synchronized (this) {
            ready = false;
            again = false;
            sentAway = false;
            heardNs = System.nanoTime();
        }
        JsonLine own;
        try {
            own = stage.json(vertx, where.at(node), this::received);
        } catch (IOException e) {
            return;
        }
        synchronized (this) {
            line = own;
        }
        openProducer(own);
        double due = 0;
        while (!goingHome
                && !sentAway
                && !own.isClosed()
                && !isSilent()
                && System.nanoTime() < deadlineNs
                && !(stopping && isIdle())) {
            due = stopping ? 0 : due + perTurn;
            turn(own, (int) due);
            due -= (int) due;
            stage.pace().pause(TURN_MS);
        }
        synchronized (this) {
            silences += isSilent() ? 1 : 0;
        }
        own.close();
    }

    private void openProducer(JsonLine on) {
        on.send(new JsonObject()
                .put("op", "openProducer")
                .put("id", "open")
                .put("group", where.group())
                .put("producer", name()));
    }

    private String name() {
        return "json-" + where.number();
    }

    /** Something is open, and nothing is heard. If no node answered in time, the next round waits longer. */
    private synchronized boolean isSilent() {
        boolean waits = !ready || !open.isEmpty();
        return waits
                && System.nanoTime() - heardNs
                        > SILENCE_NS * (1 + silences / stage.cluster().size());
    }

    private void turn(JsonLine on, int count) {
        List<JsonObject> out = new ArrayList<>();
        synchronized (this) {
            if (again) {
                again = false;
                openProducer(on);
            } else if (ready) {
                for (int i = 0; i < count && open.size() < perTurn * OPEN_TURNS; i++) {
                    int number = stage.judge().published(lane);
                    open.put(++lastSequence, number);
                    out.add(publish(lastSequence, number));
                }
            }
        }
        out.forEach(on::send);
    }

    private JsonObject publish(long sequence, int number) {
        Message message = ChaosBody.message(lane.id(), number, BODY_BYTES);
        return new JsonObject()
                .put("op", "publish")
                .put("id", sequence)
                .put("queue", where.queue())
                .put("producer", name())
                .put("seq", sequence)
                .put("key", message.key())
                .put("bodyBase64", Base64.getEncoder().encodeToString(message.body()));
    }

    private synchronized void received(JsonObject message) {
        String op = message.getString("op");
        heardNs = op.equals("error") ? heardNs : System.nanoTime();
        switch (op) {
            case "producerOpened" -> opened(message.getLong("lastSeq"));
            case "confirm" -> confirmed(message.getLong("id"));
            case "reject" -> rejected(message);
            case "producerClosed", "error" -> again = true;
            case "goaway" -> sentAway = true;
            default -> {}
        }
    }

    /** What is stored already is answered from the record. */
    private void opened(long serverSequence) {
        if (!open.isEmpty() && serverSequence < open.firstKey() - 1) {
            stage.judge().violation(Kind.STUCK, "producer " + name() + " had expired at " + serverSequence);
        }
        ready = true;
        JsonLine now = line;
        if (now != null) {
            open.forEach((sequence, number) -> now.send(publish(sequence, number)));
        }
    }

    private void confirmed(long sequence) {
        Integer number = open.remove(sequence);
        if (number != null) {
            silences = 0;
            stage.judge().confirmed(lane, number);
            stage.confirmed(where, Turnout.Role.JSON_PRODUCER);
        }
    }

    private void rejected(JsonObject message) {
        ErrorCode code = ErrorCode.valueOf(message.getString("code"));
        if (!code.usesSequence()) {
            // Its number is free: everything goes again.
            ready = false;
            again = true;
            return;
        }
        Integer number = open.remove(message.getLong("id"));
        if (number != null) {
            stage.judge().refused(lane, number, code.wire());
        }
    }
}
