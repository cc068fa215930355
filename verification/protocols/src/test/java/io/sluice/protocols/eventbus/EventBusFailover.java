package io.sluice.protocols.eventbus;

import static io.sluice.protocols.eventbus.BridgeSocket.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedKill;
import io.sluice.protocols.eventbus.BridgeSocket.Wire;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.HashSet;
import java.util.Set;

/** Clients of the event-bus bridge go on without registering again when another node, their queue's leader, dies. */
public final class EventBusFailover implements SharedKill.Scenario {
    private static final int COUNT = 40;

    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        Eventually.gets(() -> account.admin("PUT", "/groups/eventbus", """
                {"queues": [{"name": "jobs"}, {"name": "news", "form": "topic"}]}"""));
        shared.awaitTurn();
        int port = URI.create(account.cluster().node((shared.victim() + 1) % 3).http())
                .getPort();
        String login = BridgeSocket.login(account.name(), account.key());
        try (BridgeSocket sender = new BridgeSocket(Wire.SOCKJS, port);
                BridgeSocket worker = new BridgeSocket(Wire.SOCKJS, port);
                BridgeSocket listener = new BridgeSocket(Wire.SOCKJS, port)) {
            listener.send(frame("register", "news", "authorization", login));
            listener.send(frame("publish", "news").put("body", "before"));
            assertThat(listener.next().getValue("body")).isEqualTo("before");
            worker.send(frame("register", "jobs", "authorization", login, "ack", "reply"));
            store(sender, login, 0, COUNT / 2);
            JsonObject got = worker.next();

            shared.kill();
            store(sender, login, COUNT / 2, COUNT);

            for (int i = 0; i < COUNT; i++) {
                assertThat(sender.next().getMap()).containsEntry("type", "rec");
            }
            Set<Integer> numbers = new HashSet<>();
            while (got != null) {
                assertThat(got.getMap()).containsEntry("type", "rec");
                numbers.add(got.getInteger("body"));
                worker.send(frame("send", got.getString("replyAddress")));
                got = numbers.size() < COUNT ? worker.next() : null;
            }
            sender.send(frame("publish", "news").put("body", "after"));
            JsonObject news = listener.next();
            // The ack of the first one may have died with the leader.
            news = "before".equals(news.getValue("body")) ? listener.next() : news;
            assertThat(news.getMap()).containsEntry("body", "after");
        }
    }

    private static void store(BridgeSocket sender, String login, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            sender.send(frame("send", "jobs", "authorization", login, "confirm", "reply")
                    .put("replyAddress", "confirm" + i)
                    .put("body", i));
        }
    }
}
