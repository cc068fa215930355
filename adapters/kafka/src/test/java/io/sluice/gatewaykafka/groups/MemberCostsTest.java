package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberCostsTest {
    private static final long WORK_NS = 2_000_000;

    private final KafkaRig rig = new KafkaRig();
    private final List<Object> charged = new ArrayList<>();

    private KafkaClient counting(KafkaClient client) {
        return (KafkaClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KafkaClient.class}, (self, method, values) -> {
                    if (method.getName().equals("worked")) {
                        charged.add(values[0]);
                    }
                    return method.invoke(client, values);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeOfAMembersRequestOnTheLoopOfItsGroupCountsInItsTurn(boolean refused) {
        rig.node.admin.makeQueue("kafka/t", Map.of("form", "stream"));
        rig.handle(KafkaApi.HEARTBEAT, request -> {
            GroupCoordinators coordinators =
                    new GroupCoordinators(request.client().node());
            coordinators.addLoop(request.client().services());
            Future<KafkaError> called = coordinators.callAs(counting(request.client()), "g", "m", group -> {
                rig.node.time.take(WORK_NS);
                return refused
                        ? GroupRefusal.of(KafkaError.UNKNOWN_MEMBER_ID)
                        : Future.succeededFuture(KafkaError.NONE);
            });
            return called.recover(GroupRefusal.as(error -> error)).map(error -> out -> out.put("errorCode", error));
        });

        new GroupClient(rig, "g").heartbeat();

        assertThat(charged).containsExactly(RequestCosts.timedBytes(WORK_NS));
    }
}
