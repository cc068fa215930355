package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Serves a request that names many consumer groups, a few of them at a time. <em>Confined to:</em> one event loop. */
final class GroupSteps<G, T> {
    private static final int STEP_COUNT = 8;

    private final KafkaClient client;
    private final List<G> groups;
    private final Function<G, Future<T>> call;
    private final List<T> results = new ArrayList<>();
    private final Promise<List<T>> all = Promise.promise();

    private GroupSteps(KafkaClient client, List<G> groups, Function<G, Future<T>> call) {
        this.client = client;
        this.groups = groups;
        this.call = call;
    }

    /** Completes with the results in the order of the groups. */
    static <G, T> Future<List<T>> callEach(KafkaClient client, List<G> groups, Function<G, Future<T>> call) {
        GroupSteps<G, T> steps = new GroupSteps<>(client, groups, call);
        steps.step();
        return steps.all.future();
    }

    private void step() {
        List<Future<T>> open =
                groups.subList(results.size(), Math.min(groups.size(), results.size() + STEP_COUNT)).stream()
                        .map(call)
                        .toList();
        Future.all(open).onFailure(all::fail).onSuccess(done -> {
            open.forEach(each -> results.add(each.result()));
            if (results.size() < groups.size()) {
                client.gateway().after(0, this::step);
            } else {
                all.complete(results);
            }
        });
    }
}
