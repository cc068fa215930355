package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.Claimed;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Declare;
import io.sluice.protocol.frame.Declared;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.PresenceChanged;
import io.sluice.protocol.frame.PresenceLost;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNodes.class)
class PresencesIT {
    private static final LocalQueueSpec EXCLUSIVE = new LocalQueueSpec(true, false, 0, QueueOptions.DEFAULT, "");
    private static final ByteBuffer MESSAGE = MessageWriter.toBuffer(Message.of("gone"));

    private Account account;

    @BeforeEach
    void makeGroup(Account fresh) throws IOException {
        account = fresh;
        account.admin("PUT", "/groups/g", "{\"queues\":[{\"name\":\"wills\"}]}");
    }

    private FramePeer connect() throws IOException {
        return new FramePeer(account, account.key());
    }

    private static Claim claim(ClaimMode mode) {
        return new Claim(1, "g", "<b>ü/1", mode, Claim.FOREVER, new Claim.Will("wills", 0, MESSAGE));
    }

    private JsonObject list(String what) throws IOException {
        return account.admin("GET", "/groups/g/" + what, "");
    }

    @Test
    void aSessionKeepsItsStateAndEachLostConnectionLeavesOneWill() throws IOException {
        try (FramePeer first = connect()) {
            first.ask(claim(ClaimMode.RESUME), Claimed.class);
            for (int i = 1; i <= 50; i++) {
                first.send(ChangePresence.set(i, "g", Map.of("count", "n" + i)));
            }
            first.send(ChangePresence.leave(51, "g", true, ChangePresence.SAME_EXPIRY));
            for (int i = 1; i <= 51; i++) {
                assertThat(first.next(PresenceChanged.class).requestId()).isEqualTo(i);
            }
            first.ask(claim(ClaimMode.REFUSE), Claimed.class);
        }
        try (FramePeer second = connect();
                FramePeer third = connect()) {
            Claimed resumed = second.ask(claim(ClaimMode.RESUME), Claimed.class);
            assertThat(resumed.state()).isEqualTo(Map.of("count", "n50"));
            assertThat(third.refusal(claim(ClaimMode.REFUSE))).isEqualTo(ErrorCode.ALREADY_EXISTS);
            Claimed fresh = third.ask(claim(ClaimMode.REPLACE), Claimed.class);
            assertThat(fresh.state()).isEmpty();
            assertThat(second.next(PresenceLost.class).code()).isEqualTo(ErrorCode.ALREADY_EXISTS);

            assertThat(list("presences?clientId=%3Cb%3E%C3%BC%2F1")
                            .getJsonArray("presences")
                            .getJsonObject(0)
                            .getLong("id"))
                    .isEqualTo(fresh.presenceId());
            account.admin("DELETE", "/groups/g/presences/" + fresh.presenceId(), "");
            assertThat(third.next(PresenceLost.class).code()).isEqualTo(ErrorCode.NOT_FOUND);
            Eventually.gets(() ->
                    third.ask(Declare.inspect(2, "g/wills"), Declared.class).messages() == 3);
            assertThat(list("presences").getInteger("total")).isZero();
        }
    }

    @Test
    void anExclusiveQueueFollowsItsGroupAndEndsWithItsConnection() throws IOException {
        try (FramePeer owner = connect();
                FramePeer other = connect()) {
            owner.ask(Declare.make(1, "g/mine", EXCLUSIVE), Declared.class);
            int handle = other.ask(new OpenProducer(1, false, "g", ""), ProducerOpened.class)
                    .handle();
            other.ask(publish(handle, 1, "mine"), Confirm.class);
            assertThat(other.ask(publish(handle, 2, "typo"), Reject.class).message())
                    .isEqualTo("queue group g has no queue typo");
            Publish transaction = new Publish(
                    handle,
                    Publish.TRANSACTION,
                    3,
                    publish(handle, 3, "g/other").sections(),
                    MESSAGE);
            assertThat(other.ask(transaction, Reject.class).message()).isEqualTo("queue group g has no queue other");
            assertThat(other.ask(new Subscribe(2, 1, 0, "g/typo"), Failure.class)
                            .message())
                    .isEqualTo("there is no queue g/typo");

            int shard = 1 - account.admin("GET", "/groups/g", "").getInteger("shard");
            account.admin(
                    "POST", "/groups/g/move", JsonObject.of("shard", shard).encode());
            Eventually.gets(() -> account.admin("GET", "/groups/g", "").getInteger("shard") == shard);
            assertThat(other.refusal(new Subscribe(3, 1, 0, "g/mine"))).isEqualTo(ErrorCode.CONFLICT);
            owner.ask(new Subscribe(2, 1, 0, "g/mine"), Subscribed.class);
            assertThat(owner.next(Deliver.class).messages()).isEqualTo(MESSAGE);
        }
        Eventually.gets(() -> list("local-queues").getInteger("total") == 0);
    }

    @Test
    void aQueueThatExpiresWithMessagesLeavesAnEvent() throws IOException {
        try (FramePeer peer = connect()) {
            int handle = peer.ask(new OpenProducer(1, false, "g", ""), ProducerOpened.class)
                    .handle();
            long[] sequence = {0};
            // On a slow machine the queue may expire before the publish.
            Eventually.gets(() -> {
                peer.ask(
                        Declare.make(2, "g/short", new LocalQueueSpec(false, false, 500, QueueOptions.DEFAULT, "")),
                        Declared.class);
                peer.send(publish(handle, ++sequence[0], "short"));
                Frame outcome;
                do {
                    outcome = peer.next(Frame.class);
                } while (!(outcome instanceof Confirm || outcome instanceof Reject));
                return outcome instanceof Confirm;
            });
        }
        Eventually.gets(() -> account.admin("GET", "/events?kind=messages-dropped", "")
                .encode()
                .contains("Queue short was no longer used"));
    }

    private static Publish publish(int handle, long sequence, String queue) {
        return new Publish(handle, 0, sequence, List.of(new Publish.Section(queue, 1, MESSAGE.remaining())), MESSAGE);
    }

    @Test
    void aKeyThatOnlyConsumesMakesAndDeletesItsExclusiveQueuesAlone() throws IOException {
        try (FramePeer reader = new FramePeer(account, account.newKey("reader", "consume:g/r*"));
                FramePeer manager = connect()) {
            manager.ask(Declare.make(1, "g/r.shared", LocalQueueSpec.NONE), Declared.class);
            for (Frame request : List.of(
                    Declare.make(1, "g/r1", LocalQueueSpec.NONE),
                    Declare.make(2, "g/x", EXCLUSIVE),
                    Declare.delete(3, "g/r.shared", false, false),
                    Declare.purge(4, "g/wills"),
                    claim(ClaimMode.RESUME))) {
                assertThat(reader.refusal(request)).as("%s", request).isEqualTo(ErrorCode.FORBIDDEN);
            }
            assertThat(reader.ask(Declare.make(5, "g/r1", EXCLUSIVE), Declared.class)
                            .created())
                    .isTrue();
            assertThat(reader.ask(Declare.delete(6, "g/r1", true, true), Declared.class)
                            .local())
                    .isTrue();
        }
    }

    @Test
    void theAdminApiPagesAndDeletesLocalQueuesOnly() throws IOException {
        try (FramePeer owner = connect()) {
            owner.ask(Declare.make(1, "g/B", EXCLUSIVE), Declared.class);
            owner.ask(Declare.make(2, "g/A", EXCLUSIVE), Declared.class);
            owner.ask(new Subscribe(3, 1, 0, "g/B"), Subscribed.class);
            assertThat(list("local-queues?limit=1").getString("next")).isEqualTo("A");
            assertThat(list("local-queues?after=A")
                            .getJsonArray("queues")
                            .getJsonObject(0)
                            .getInteger("consumers"))
                    .isOne();

            account.admin("DELETE", "/groups/g/local-queues/B", "");
            assertThat(owner.next(ConsumerClosed.class).code()).isEqualTo(ErrorCode.NOT_FOUND);
            assertThatThrownBy(() -> account.admin("DELETE", "/groups/g/local-queues/wills", ""))
                    .hasMessageContaining("has no temporary queue 'wills'");
            assertThatThrownBy(() -> account.admin("DELETE", "/groups/g/presences/till", ""))
                    .hasMessageContaining("not a client id");
        }
    }
}
