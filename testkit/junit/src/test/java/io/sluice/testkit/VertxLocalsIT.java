package io.sluice.testkit;

import static io.sluice.testkit.VertxRig.await;
import static io.sluice.testkit.VertxRig.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.AddressOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.VertxSluice;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.spi.context.storage.AccessMode;
import io.vertx.core.spi.context.storage.ContextLocal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each message begins without context locals, and keeps those that its handler sets. */
@ExtendWith(SluiceExtension.class)
final class VertxLocalsIT {
    private static final ContextLocal<String> LOCAL = ContextLocal.registerLocal(String.class);
    private static final int COUNT = 12;

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private VertxRig rig;

    /** With three keys, most messages wait for an earlier one. */
    @BeforeEach
    void publish(Tenant tenant) throws Exception {
        rig = new VertxRig(tenant);
        tenant.createQueue("g/keyed", "{\"orderByKey\": true}");
        rig.publish(
                "g/keyed",
                IntStream.range(0, COUNT)
                        .mapToObj(n -> VertxSluice.message("" + n).withKey("k" + n % 3))
                        .toList());
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
    void inConcurrentWork(ThreadingModel model) throws Exception {
        Deployable verticle = context -> rig.client
                .consumer("g/keyed")
                .onSuccess(queue -> queue.process(8, message -> work(message.bodyAsString())));
        await(rig.vertx.deployVerticle(verticle, new DeploymentOptions().setThreadingModel(model)));
        eachSawItsOwn();
    }

    @Test
    void inAHandler() throws Exception {
        await(rig.client.consumer("g/keyed", ConsumerOptions.DEFAULT.withAutoAck(true)))
                .handler(message -> work(message.bodyAsString()));
        eachSawItsOwn();
    }

    @Test
    void inAPipe() throws Exception {
        await(rig.client.consumer("g/keyed")).pipeTo(await(rig.client.<String>publisher("g/out")), message -> {
            work(message.bodyAsString());
            return "done";
        });
        eachSawItsOwn();
    }

    @Test
    void inTheInterceptorsOfAnAddress() throws Exception {
        rig.vertx.eventBus().consumer("work", message -> message.reply(null));
        rig.vertx.eventBus().addOutboundInterceptor(sending -> {
            if (sending.message().address().equals("work")) {
                work(sending.body().toString());
            }
            sending.next();
        });
        await(rig.client.queueToAddress("g/keyed", "work", AddressOptions.DEFAULT.withConcurrency(8)));
        eachSawItsOwn();
    }

    private Future<?> work(String text) {
        String before = Vertx.currentContext().getLocal(LOCAL);
        Vertx.currentContext().putLocal(LOCAL, AccessMode.CONCURRENT, text);
        return rig.vertx
                .timer(5)
                .andThen(later -> seen.add(
                        text + ": " + before + ", " + Vertx.currentContext().getLocal(LOCAL)));
    }

    private void eachSawItsOwn() throws InterruptedException {
        List<String> all = new ArrayList<>();
        while (all.size() < COUNT) {
            all.add(next(seen));
        }
        assertThat(all)
                .containsExactlyInAnyOrderElementsOf(VertxRig.numbers(0, COUNT).stream()
                        .map(text -> text + ": null, " + text)
                        .toList());
    }
}
