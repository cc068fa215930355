package io.sluice.benchmark.isolation.attack;

import io.vertx.core.json.JsonObject;
import java.io.IOException;

/** Takes 1 MB of zeros as JSON, which is 6 MB: by turns as a consumer and with a pull receive. */
final class JsonInflation implements Inflation.Client {
    private final Target target;
    private boolean pulls;

    JsonInflation(Target target) {
        this.target = target;
    }

    static void prepare(Target target) throws IOException, InterruptedException {
        Inflation.store(target, Load.repeated('\0', 1_000_000, false));
    }

    @Override
    public RawLink open() throws IOException {
        pulls = !pulls;
        JsonObject connect = JsonObject.of(
                "op",
                "connect",
                "tenant",
                target.self().name(),
                "key",
                target.self().key());
        JsonObject take = pulls
                ? JsonObject.of("op", "receive", "leaseMs", 2_000)
                : JsonObject.of("op", "subscribe", "prefetch", 1);
        take.put("id", 1).put("queue", target.address());
        return Inflation.converse(
                WebSockets.open(target), WebSockets.text(connect.encode()), WebSockets.text(take.encode()));
    }

    @Override
    public void askAgain(RawLink link) throws IOException {
        link.send(WebSockets.text("{\"op\":\"heartbeat\"}"));
    }
}
