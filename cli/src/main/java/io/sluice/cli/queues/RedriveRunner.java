package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.CliException;
import java.util.concurrent.TimeUnit;

/** Has the server send dead letters back, and shows how far it is. */
final class RedriveRunner {
    private static final long LOOK_MS = 200;
    private static final long TELL_NS = TimeUnit.SECONDS.toNanos(2);

    private final AdminOptions admin;
    private final AdminApi api;
    private final String name;
    private final String queue;

    /** @param queue its path in the admin interface */
    RedriveRunner(AdminOptions admin, String name, String queue) {
        this.admin = admin;
        this.api = admin.api();
        this.name = name;
        this.queue = queue;
    }

    /** Waits until all have gone. The server goes on if this is interrupted. */
    void run(ObjectNode order) {
        Thread onSignal = new Thread(() -> admin.say("the redrive continues on the server: `sluice queue get " + name
                + "` shows its progress, `sluice queue redrive " + name + " --stop` stops it"));
        long wanted = api.post(queue + "/redrive", order).path("messages").asLong();
        Runtime.getRuntime().addShutdownHook(onSignal);
        JsonNode progress = wanted == 0 ? order : progress();
        long begun = System.nanoTime();
        long told = begun;
        long movedThen = 0;
        while (progress.path("running").asBoolean()) {
            if (System.nanoTime() - told > TELL_NS) {
                told = System.nanoTime();
                long moved = progress.path("moved").asLong();
                long ms = TimeUnit.NANOSECONDS.toMillis(told - begun);
                admin.say(
                        order.has("where")
                                ? matched(moved) + " so far"
                                : moved == movedThen ? stalled(moved, wanted) : soFar(moved, wanted, ms));
                movedThen = moved;
            }
            pause();
            progress = progress();
        }
        Runtime.getRuntime().removeShutdownHook(onSignal);
        long moved = progress.path("moved").asLong();
        boolean stopped = progress.path("stopped").asBoolean();
        String text = order.has("where") && !stopped ? matched(moved) : end(moved, wanted, stopped);
        admin.done(AdminApi.JSON.createObjectNode().put("moved", moved).put("left", wanted - moved), text);
    }

    /**
     * Sends one group of failures back, one scan after another. Messages that fail again join the end of the queue, so
     * it examines no more messages than the queue had at the start.
     *
     * @param reader the API with the credentials that also list the groups
     */
    void runGroup(AdminApi reader, String id, ObjectNode order) {
        long unexamined = reader.get(queue).path("ready").asLong(Long.MAX_VALUE);
        long matched = 0;
        long moved = 0;
        long after = 0;
        do {
            JsonNode step = reader.post(queue + "/failures/" + id + "/redrive?after=" + after, order);
            matched += step.path("matched").asLong();
            moved += step.path("messages").asLong();
            unexamined -= step.path("examined").asLong();
            after = step.path("next").asLong();
        } while (after > 0 && unexamined > 0);
        String text = matched == 0
                ? "no ready message belongs to this group: `sluice queue failures " + name + "` lists the groups"
                : soFar(moved, matched, Long.MAX_VALUE)
                        + (moved == matched
                                ? ""
                                : ": the target queue of the others is full or missing (--to names another"
                                        + " queue), or they have left meanwhile");
        if (after > 0) {
            admin.say("more messages may have arrived meanwhile, which were not examined: list the groups again");
        }
        admin.done(
                AdminApi.JSON
                        .createObjectNode()
                        .put("moved", moved)
                        .put("left", matched - moved)
                        .put("examinedAll", after == 0),
                text);
    }

    /** For example {@code sent back 1200 of 5000 messages, 100 a second: 38 s left}. */
    static String soFar(long moved, long wanted, long ms) {
        String text = "sent back " + moved + " of " + wanted + " messages";
        long perSecond = moved * 1_000 / Math.max(1, ms);
        return perSecond == 0
                ? text
                : text + ", " + perSecond + " a second: " + (wanted - moved + perSecond - 1) / perSecond + " s left";
    }

    private static String stalled(long moved, long wanted) {
        return soFar(moved, wanted, Long.MAX_VALUE)
                + ": the next message waits because its target queue is full. Consume there, or raise maxMessages or"
                + " maxBytes";
    }

    /** Of messages that were named by their positions. */
    static String picked(long moved, long wanted) {
        String text = soFar(moved, wanted, Long.MAX_VALUE);
        return moved == wanted
                ? text
                : text + ": the other messages are not ready at these positions (`sluice queue peek` shows"
                        + " them), or their target queue is full or missing (--to names another queue); a"
                        + " stream cannot be the target of a redrive";
    }

    private JsonNode progress() {
        JsonNode found = api.get(queue);
        if (found.path("status").asText().equals("incomplete")) {
            throw new CliException("a partition of " + name + " does not respond, so the progress is not known");
        }
        return found.path("redrive");
    }

    private static String end(long moved, long wanted, boolean stopped) {
        if (moved == wanted) {
            return wanted == 0 ? "there is no message to send back" : "sent back " + moved + " messages";
        }
        String why = stopped
                ? "the redrive was stopped"
                : "the other messages have no target queue (--to names one), are unacked, or have"
                        + " left the queue meanwhile; a stream cannot be the target of a redrive";
        return "sent back " + moved + " of " + wanted + " messages: " + why;
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException("stopped");
        }
    }

    private static String matched(long moved) {
        return "sent back " + moved + " messages that match";
    }
}
