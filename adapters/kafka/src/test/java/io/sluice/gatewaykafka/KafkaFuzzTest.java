package io.sluice.gatewaykafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.Seeds;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.testsupport.Sampled;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends every request in every version, with random values and with damaged bytes. A whole request gets an answer that
 * kafka-clients parses. A damaged one may cost its connection. No handler throws anything else, and no charge stays.
 */
final class KafkaFuzzTest {
    private static final int LONGEST_WAIT_SECONDS = 4_000;

    private final KafkaRig rig = new KafkaRig();
    private final List<Throwable> failures = new ArrayList<>();
    private final Set<KafkaApi> succeeded = EnumSet.noneOf(KafkaApi.class);

    private record Call(KafkaApi api, int version, boolean damaged) {}

    static LongStream seeds() {
        return Seeds.from(1, 4);
    }

    @Sampled(oneIn = 4)
    @ParameterizedTest
    @MethodSource("seeds")
    void everyRequestIsAnsweredOrCostsItsConnection(long seed) {
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(random);
        rig.handlers().forEach((api, handler) -> rig.handle(api, watched(handler)));
        for (Call call : calls(random)) {
            makeTopics();
            ApiMessage request = requests.next(call.api, call.version);
            try {
                send(call, request, requests);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ", " + call + ": " + request.toString().replaceAll("(.)\\1{99,}+", "$1…"), e);
            }
        }
        rig.node.time.pass(1_000L * LONGEST_WAIT_SECONDS);
        assertThat(failures).isEmpty();
        assertThat(succeeded).as("kinds of request that got past their checks").hasSizeGreaterThan(10);

        assertThat(rig.node.tenants.heap.heldBytes(AdapterRig.ACME))
                .as("charged after seed " + seed)
                .isZero();
    }

    private List<Call> calls(Random random) {
        List<Call> calls = new ArrayList<>();
        for (var listed : rig.connect()
                .ask(new ApiVersionsRequestData(), ApiVersionsResponseData.class)
                .apiKeys()) {
            KafkaApi api = Objects.requireNonNull(KafkaApi.find(listed.apiKey()));
            for (int version : KafkaRig.versions(api)) {
                for (int i = 0; i < 4; i++) {
                    calls.add(new Call(api, version, i % 2 == 0));
                }
            }
        }
        Collections.shuffle(calls, random);
        return calls;
    }

    /** An earlier request may have deleted them. */
    private void makeTopics() {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(1_000);
        for (String name : RandomRequests.TOPICS) {
            request.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(name)
                            .setNumPartitions(name.equals("one") ? 1 : 3)
                            .setReplicationFactor((short) -1));
        }
        KafkaRig.Client admin = rig.logIn();
        assertThat(admin.ask(request, CreateTopicsResponseData.class).topics())
                .allMatch(topic -> topic.errorCode() == 0 || topic.errorCode() == KafkaError.TOPIC_ALREADY_EXISTS.code);
        admin.socket.close();
    }

    private void send(Call call, ApiMessage request, RandomRequests requests) {
        KafkaRig.Client client = rig.logIn();
        ByteBuf bytes = client.encode(request, call.version);
        client.socket.send(call.damaged ? requests.damaged(bytes) : bytes);
        boolean mayBeSilent = request instanceof ProduceRequestData produce && (produce.acks() == 0 || call.damaged);
        for (int left = mayBeSilent ? 0 : LONGEST_WAIT_SECONDS;
                left > 0 && !client.hasAnswer() && !client.socket.isClosedByNode();
                left--) {
            rig.node.time.pass(1_000);
        }
        // A Fetch that chooses to wait beyond the idle timeout loses its connection.
        if (request instanceof FetchRequestData fetch
                && fetch.maxWaitMs() > KafkaLogin.IDLE_MS
                && client.socket.isClosedByNode()
                && failures.removeIf(failure -> "the session has ended".equals(failure.getMessage()))) {
            client.socket.close();
            return;
        }
        for (Throwable failure : failures) {
            if (!call.damaged || !(failure instanceof MalformedRequest)) {
                throw new AssertionError("the handler failed", failure);
            }
        }
        failures.clear();
        if (!mayBeSilent && !(call.damaged && client.socket.isClosedByNode())) {
            learn(client.answer(ApiMessage.class), requests);
        }
        client.socket.close();
    }

    private void learn(ApiMessage response, RandomRequests requests) {
        if (response instanceof JoinGroupResponseData joined
                && !joined.memberId().isEmpty()) {
            requests.memberId = joined.memberId();
            requests.generation = joined.generationId();
        }
        if (response.toString().contains("errorCode=0")) {
            succeeded.add(KafkaApi.find(response.apiKey()));
        }
    }

    private KafkaHandler watched(KafkaHandler handler) {
        return request -> Future.succeededFuture(request)
                .compose(handler::handle)
                .onFailure(failures::add)
                .map(this::watchedAnswer);
    }

    private KafkaResponse watchedAnswer(KafkaResponse response) {
        return response.equals(KafkaResponse.NONE)
                ? response
                : new KafkaResponse() {
                    @Override
                    public void write(ResponseWriter out) {
                        try {
                            response.write(out);
                        } catch (RuntimeException e) {
                            failures.add(e);
                            throw e;
                        }
                    }

                    @Override
                    public void dropped() {
                        response.dropped();
                    }
                };
    }
}
