package io.sluice.gatewaypulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.CommandWatchTopicUpdate;
import org.apache.pulsar.common.api.proto.ServerError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicWatchTest {
    private static final String IN = "persistent://public/default/";

    private final PulsarRig rig = new PulsarRig();
    private final WireClient client = rig.connect();

    private BaseCommand watch(String pattern) {
        client.tell(WireClient.command(
                Type.WATCH_TOPIC_LIST,
                all -> all.setWatchTopicList()
                        .setRequestId(3)
                        .setWatcherId(4)
                        .setNamespace("public/default")
                        .setTopicsPattern(pattern)));
        rig.node.passEverywhere(1_000);
        return client.next().command();
    }

    private void make(String name, long partitions) {
        rig.node.admin.makeQueue("pulsar/" + name, Map.of("form", "stream", "partitions", partitions));
    }

    private CommandWatchTopicUpdate update() {
        rig.node.passEverywhere(100);
        return client.next(Type.WATCH_TOPIC_UPDATE).getWatchTopicUpdate();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {IN + "eu-.*", "public/default/eu-[a-z]+", "\\Q" + IN + "eu-\\E.*", "^" + IN + "(?!us)..-.*$"})
    void tellsOfTheMatchingTopicsAndPartitionsAsTheyComeAndGo(String pattern) {
        make("eu-a", 1);
        make("us-a", 1);
        assertThat(watch(pattern).getWatchTopicListSuccess().getTopicsList()).containsExactly(IN + "eu-a");

        make("us-b", 1);
        rig.node.admin.makeQueue("pulsar/eu-work", Map.of());
        make("eu-b", 2);
        assertThat(update().getNewTopicsList()).containsExactly(IN + "eu-b-partition-0", IN + "eu-b-partition-1");
        make("eu-b", 3);
        assertThat(update().getNewTopicsList()).containsExactly(IN + "eu-b-partition-2");
        rig.node.admin.delete(null, QueueAddress.of("pulsar/eu-a"));
        assertThat(update().getDeletedTopicsList()).containsExactly(IN + "eu-a");

        client.ask(
                WireClient.command(
                        Type.WATCH_TOPIC_LIST_CLOSE,
                        all -> all.setWatchTopicListClose().setRequestId(5).setWatcherId(4)),
                Type.SUCCESS);
        make("eu-c", 1);
        rig.node.passEverywhere(100);
        assertThat(client.types()).isEmpty();
    }

    private List<Long> subscribeToNew(long id, boolean creates) {
        client.ask(
                WireClient.subscribe(
                        SubType.Shared,
                        id,
                        subscribe -> subscribe
                                .setTopic(IN + "new")
                                .setSubscription("s" + id)
                                .setForceTopicCreation(creates)
                                .setInitialPosition(InitialPosition.Latest)),
                Type.SUCCESS);
        client.tell(WireClient.command(
                Type.FLOW, all -> all.setFlow().setConsumerId(id).setMessagePermits(10)));
        return client.entries();
    }

    @Test
    void onlyThePatternConsumerGetsWhatWasSentBeforeItHasSubscribed() {
        watch(IN + "n.*");
        make("new", 1);
        WireClient writer = rig.connect();
        writer.ask(WireClient.producer(producer -> producer.setTopic(IN + "new")), Type.PRODUCER_SUCCESS);
        writer.send(0, "a", "b");
        update();

        assertThat(subscribeToNew(1, /* creates= */ true)).isEmpty();
        assertThat(subscribeToNew(2, /* creates= */ false)).containsExactly(0L, 1L);
        assertThat(subscribeToNew(3, /* creates= */ false)).isEmpty();
    }

    @Test
    void aLongScanTakesSeveralSlicesAndMissesNothing() {
        IntStream.range(0, 100).forEach(number -> make("topic-" + number, 1));
        client.tell(WireClient.command(
                Type.WATCH_TOPIC_LIST,
                all -> all.setWatchTopicList()
                        .setRequestId(3)
                        .setWatcherId(4)
                        .setNamespace("public/default")
                        .setTopicsPattern(IN + "topic-.{1,200}")));
        rig.node.passEverywhere(10);
        assertThat(client.types()).isEmpty();
        make("topic-late", 1);
        rig.node.passEverywhere(1_000);

        assertThat(client.next().command().getWatchTopicListSuccess().getTopicsCount())
                .isEqualTo(100);
        assertThat(update().getNewTopicsList()).containsExactly(IN + "topic-late");
    }

    @Test
    void refusesAPatternThatNeedsBacktracking() {
        assertThat(watch(IN + "(a)\\1").getError())
                .matches(error -> error.getError() == ServerError.NotAllowedError)
                .matches(error -> error.getMessage().contains("syntax of RE2"));
    }
}
