package io.sluice.mixed.table;

import io.sluice.mixed.clients.MqttClient;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Draws arguments. Names are few, and most operations stay with the queue of the one before, so that they collide. */
public final class Dice {
    /** The key that may do everything in its tenant. */
    static final String FULL_KEY = "app";

    static final List<String> RANDOM_KEYS = List.of("k1", "k2");
    static final List<String> GROUPS = List.of("amqp", "kafka");
    static final List<String> QUEUES = List.of("a", "b", "c");

    private final Random random;
    private int tenant;
    private Target target = new Target("amqp", "a");

    public Dice(long seed) {
        random = new Random(new java.util.SplittableRandom(seed).nextLong());
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean percent(int chance) {
        return below(100) < chance;
    }

    <T> T of(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    Object any(Object... choices) {
        return choices[below(choices.length)];
    }

    /** Perhaps turns to another queue or tenant. */
    void wander() {
        if (percent(35)) {
            turnTo(percent(75) ? 0 : 1, percent(7) ? MqttClient.TOPICS : new Target(of(GROUPS), of(QUEUES)));
        }
    }

    void turnTo(int otherTenant, Target other) {
        tenant = otherTenant;
        target = other;
    }

    Target target() {
        return target;
    }

    String otherQueue() {
        return of(QUEUES.stream().filter(name -> !name.equals(target.queue())).toList());
    }

    String otherGroup() {
        return of(GROUPS.stream().filter(name -> !name.equals(target.group())).toList());
    }

    String key() {
        return percent(70) ? FULL_KEY : percent(90) ? of(RANDOM_KEYS) : Operation.STRANGER;
    }

    JsonObject common() {
        return JsonObject.of("tenant", tenant, "key", key(), "node", below(3))
                .put("group", target.group())
                .put("queue", target.queue());
    }

    List<String> permissions() {
        Set<String> drawn = new TreeSet<>();
        for (int count = 2 + below(5); count > 0; count--) {
            drawn.add(any("publish", "consume", "manage") + ":" + any("amqp", "kafka", "*") + "/"
                    + any("a", "b", "c", "*"));
        }
        if (percent(25)) {
            drawn.add("manage:keys");
        }
        return List.copyOf(drawn);
    }

    /** Sets each of these parameters to true, with the chance that follows it. */
    JsonObject flags(Object... namesAndChances) {
        JsonObject flags = new JsonObject();
        for (int i = 0; i < namesAndChances.length; i += 2) {
            if (percent((Integer) namesAndChances[i + 1])) {
                flags.put((String) namesAndChances[i], true);
            }
        }
        return flags;
    }
}
