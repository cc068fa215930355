package io.sluice.benchmark.isolation.attack;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;

/** Has a tenant with 10,000 queues deleted, made again, deleted … Only the first hostile tenant does so. */
final class TenantDeletion implements Attack {
    private static final int QUEUES = 10_000;

    private final Target target;
    private final Operator operator;

    TenantDeletion(Target target) {
        this.target = target;
        this.operator = new Operator(target.order());
    }

    static void prepare(Target target) throws IOException {
        if (takesPart(target)) {
            new TenantDeletion(target).make();
        }
    }

    private static boolean takesPart(Target target) {
        return target.self().equals(target.order().tenants().get(0));
    }

    private void make() throws IOException {
        JsonArray queues = new JsonArray();
        for (int i = 0; i < QUEUES; i++) {
            queues.add(new JsonObject().put("name", "q" + i));
        }
        JsonObject group =
                new JsonObject().put("name", Order.GROUP).put("form", "work").put("queues", queues);
        JsonObject tenant = new JsonObject().put("plan", "unlimited").put("groups", new JsonArray().add(group));
        count("tenants created", operator.call("PUT", path(), tenant.encode()));
    }

    private String path() {
        return "/v1/tenants/" + target.self().name() + "-doomed";
    }

    @Override
    public boolean strike() throws IOException {
        if (!takesPart(target)) {
            return false;
        }
        count("tenants deleted", operator.call("DELETE", path() + "?purge=true", ""));
        make();
        return true;
    }

    private void count(String what, boolean done) {
        target.tally().add(done ? what : "refused");
    }

    @Override
    public void close() {}
}
