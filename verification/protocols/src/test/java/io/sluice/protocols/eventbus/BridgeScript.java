package io.sluice.protocols.eventbus;

import static io.sluice.protocols.eventbus.BridgeSocket.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.eventbus.BridgeSocket.Wire;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Four clients on three wires use a bridge as a seed says, and note each frame that they get.
 *
 * <p>A bridge does not answer most frames. So each step ends with a message of its client to itself, and the next step
 * begins when that has arrived.
 */
final class BridgeScript implements AutoCloseable {
    private static final int STEP_COUNT = 150;
    private static final List<Wire> WIRES = List.of(Wire.TCP, Wire.WEBSOCKET, Wire.SOCKJS, Wire.TCP);
    private static final List<String> SHARED = List.of("news", "news.sport", "jobs");
    private static final String PROBE = "is the handler gone?";
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(20);
    private static final List<Object> BODIES = Arrays.asList(
            JsonObject.of("order", 4711, "items", JsonArray.of("a", 2.5, true, null), "none", null),
            new JsonObject(),
            JsonArray.of(1, JsonArray.of(), JsonObject.of("body", "x")),
            "text",
            "",
            "{\"looks\":\"like JSON\"}",
            "grüße \uD83D\uDE00 \u2028 \0 \" \\ \n </script>",
            "x".repeat(40_000),
            0,
            -1.5e300,
            9_007_199_254_740_993L,
            false,
            null);
    private static final List<Map<String, Object>> HEADERS = List.of(
            Map.of(),
            Map.of(),
            Map.of("action", "save"),
            Map.of("Mixed-Case", "Zoë", "empty", ""),
            Map.of("count", 7, "urgent", true));

    final List<String> notes = new ArrayList<>();

    private final ToIntFunction<Wire> ports;
    private final String login;
    private final String prefix;
    private final Random random;
    private final List<Member> members = new ArrayList<>();
    private int lastId;

    BridgeScript(ToIntFunction<Wire> ports, String login, long seed) {
        this.ports = ports;
        this.login = login;
        this.prefix = prefix(seed);
        this.random = new Random(seed);
    }

    private static String prefix(long seed) {
        return "s" + seed + ".";
    }

    /** The addresses that a seed uses. */
    static List<String> addresses(long seed) {
        return Stream.concat(SHARED.stream(), IntStream.range(0, WIRES.size()).mapToObj(i -> "self" + i))
                .map(name -> prefix(seed) + name)
                .toList();
    }

    void run() throws Exception {
        for (Wire wire : WIRES) {
            members.add(new Member(members.size(), wire));
        }
        for (int step = 0; step < STEP_COUNT; step++) {
            Member member = any(members);
            String address = prefix + any(SHARED);
            switch (random.nextInt(16)) {
                case 0, 1, 13, 14 -> register(member, address);
                case 2 -> unregister(member, address);
                case 3, 4 -> publish(member, address);
                case 5 -> send(member, address);
                case 6, 7, 8 -> request(member, address);
                case 9 -> wrongFrame(member, address);
                case 10 -> forbidden(member);
                case 11 -> converse(member, any(members));
                case 12 -> timeOut(members.get(0), any(members));
                default -> reconnect(member);
            }
            member.settle();
        }
        for (Member member : members) {
            member.settle();
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private JsonObject message(String type, String address) {
        return frame(type, address).put("headers", new JsonObject(any(HEADERS))).put("body", any(BODIES));
    }

    private List<Member> handlers(String address) {
        return members.stream().filter(each -> each.addresses.contains(address)).toList();
    }

    private void register(Member member, String address) throws IOException {
        if (member.addresses.add(address)) {
            member.does(frame("register", address));
        }
    }

    private void unregister(Member member, String address) throws IOException {
        member.addresses.remove(address);
        member.does(frame("unregister", address));
    }

    private void publish(Member member, String address) throws Exception {
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            member.does(message("publish", address));
        }
        for (Member handler : handlers(address)) {
            for (int i = 0; i < count; i++) {
                handler.note(handler.next());
            }
        }
    }

    private void send(Member member, String address) throws Exception {
        // Without a handler, Vert.x drops it in silence, and Sluice says so.
        if (!handlers(address).isEmpty()) {
            member.does(message("send", address));
            oneOf(handlers(address));
        }
    }

    private void request(Member member, String address) throws Exception {
        member.does(message("send", address).put("replyAddress", "answer" + ++lastId));
        JsonObject answer = message("send", "");
        List<Member> handlers = handlers(address);
        // Of Vert.x's bridges, only that for TCP lets a handler fail a request.
        boolean fails = random.nextBoolean() && handlers.stream().allMatch(handler -> handler.wire == Wire.TCP);
        if (!handlers.isEmpty()) {
            Received got = oneOf(handlers);
            if (fails) {
                answer = JsonObject.of("type", "send", "failureCode", any(List.of(-1, 0, 404)), "message", "no, Zoë");
            }
            notes.add("the handler answers " + text(answer));
            got.member().socket.send(answer.put("address", got.frame().getString("replyAddress")));
        }
        member.note(member.next());
    }

    /** A reply asks for a reply. Vert.x's TCP bridge cannot send such a reply, but it can answer one. */
    private void converse(Member member, Member partner) throws Exception {
        if (partner.wire != Wire.TCP) {
            member.does(message("send", partner.self).put("replyAddress", "answer" + ++lastId));
            partner.answersNext(message("send", "").put("replyAddress", "answer" + ++lastId));
            member.answersNext(message("send", ""));
            partner.note(partner.next());
        }
    }

    /** Only Vert.x's TCP bridge knows the header {@code timeout}. */
    private void timeOut(Member member, Member silent) throws Exception {
        if (member != silent) {
            member.does(frame("send", silent.self, "timeout", 30).put("replyAddress", "answer" + ++lastId));
            silent.note(silent.next());
            member.note(member.next());
        }
    }

    private record Received(Member member, JsonObject frame) {}

    /** A bridge chooses the handler of a {@code send}, so the note names it only if there is no choice. */
    private Received oneOf(List<Member> handlers) throws InterruptedException {
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < PATIENCE_NS) {
            for (Member handler : handlers) {
                JsonObject frame = handler.poll();
                if (frame != null) {
                    JsonObject seen = comparable(frame.copy(), handler.wire);
                    if (handlers.size() > 1) {
                        seen.fieldNames().removeAll(Set.of("type", "send"));
                    }
                    notes.add((handlers.size() > 1 ? "one handler" : handler) + " gets " + text(seen));
                    return new Received(handler, frame);
                }
            }
        }
        throw new AssertionError("no handler got the message after: " + notes.get(notes.size() - 1));
    }

    private void wrongFrame(Member member, String address) throws Exception {
        List<JsonObject> wrong =
                new ArrayList<>(List.of(JsonObject.of("type", "send", "body", 1), JsonObject.of("type", "register")));
        if (member.wire != Wire.TCP) {
            // Vert.x's TCP bridge throws at these, and loses its place in the stream.
            wrong.add(JsonObject.of("type", "shout", "address", address));
            wrong.add(JsonObject.of("address", address));
        }
        member.does(any(wrong));
        member.note(member.next());
        member.does(JsonObject.of("type", "ping"));
    }

    private void forbidden(Member member) throws Exception {
        member.does(frame(any(List.of("send", "publish", "register")), "closed/door"));
        member.note(member.next());
    }

    /** Its handlers end with its connection. Another client asks until the bridge has noticed that. */
    private void reconnect(Member member) throws Exception {
        member.settle();
        notes.add(member + " reconnects");
        member.socket.close();
        try (BridgeSocket probe = new BridgeSocket(Wire.TCP, ports.applyAsInt(Wire.TCP))) {
            long startNs = System.nanoTime();
            // Vert.x fails a request as TIMEOUT if it meets a handler that is just ending.
            String failure = null;
            while (!"NO_HANDLERS".equals(failure) && System.nanoTime() - startNs < PATIENCE_NS) {
                probe.send(frame("send", member.self, "authorization", login)
                        .put("body", PROBE)
                        .put("replyAddress", "gone" + System.nanoTime()));
                JsonObject answer = probe.poll(20);
                failure = answer == null ? failure : answer.getString("failureType");
            }
            assertThat(failure).as("the answer for a handler that is gone").isEqualTo("NO_HANDLERS");
        }
        member.connect();
    }

    /** Levels what the manual lists: Sluice's errors say more, and its messages always have headers and a body. */
    private static JsonObject comparable(JsonObject frame, Wire wire) {
        String type = frame.getString("type");
        if (type.equals("message") || type.equals("rec")) {
            frame.put("headers", frame.getValue("headers", new JsonObject())).put("body", frame.getValue("body"));
            // Each bridge invents its own reply addresses.
            return frame.containsKey("replyAddress") ? frame.put("replyAddress", "*") : frame;
        } else if (!type.equals("err")) {
            return frame;
        } else if (!frame.containsKey("address")) {
            return JsonObject.of(
                    "err", wire == Wire.TCP ? firstClause(frame.getString("message")) : frame.getString("body"));
        }
        if (wire != Wire.TCP) {
            frame.remove("sourceAddress");
            frame.remove("body");
        }
        boolean byHandler = frame.getString("failureType").equals("RECIPIENT_FAILURE");
        return byHandler ? frame : frame.put("message", firstClause(frame.getString("message")));
    }

    private static String firstClause(String message) {
        return message.split("[:.] ", 2)[0];
    }

    /** Sorts the names of objects, and shortens long texts. */
    private static String text(Object value) {
        if (value instanceof JsonObject object) {
            Map<String, String> sorted = new TreeMap<>();
            object.forEach(field -> sorted.put(field.getKey(), text(field.getValue())));
            return sorted.toString();
        }
        String json = JsonArray.of(value).encode();
        return json.length() > 200
                ? json.length() + " characters with the hash " + json.hashCode()
                : json.substring(1, json.length() - 1);
    }

    @Override
    public void close() throws IOException {
        for (Member member : members) {
            member.socket.close();
        }
    }

    private final class Member {
        final Wire wire;
        final String self;
        final Set<String> addresses = new HashSet<>();
        BridgeSocket socket;
        private int markerCount;

        Member(int index, Wire wire) throws Exception {
            this.wire = wire;
            this.self = prefix + "self" + index;
            connect();
        }

        void connect() throws Exception {
            addresses.clear();
            socket = new BridgeSocket(wire, ports.applyAsInt(wire));
            socket.send(frame("register", self, "authorization", login));
            settle();
        }

        void does(JsonObject frame) throws IOException {
            notes.add(this + " sends " + text(frame));
            socket.send(frame);
        }

        JsonObject next() throws InterruptedException {
            JsonObject got = socket.next();
            return isLateProbe(got) ? next() : got;
        }

        JsonObject poll() throws InterruptedException {
            JsonObject got = socket.poll(1);
            return got != null && isLateProbe(got) ? null : got;
        }

        /** A probe may still be on its way when the handler is back. */
        private boolean isLateProbe(JsonObject got) {
            return self.equals(got.getString("address")) && PROBE.equals(got.getValue("body"));
        }

        void answersNext(JsonObject answer) throws Exception {
            JsonObject request = next();
            note(request);
            notes.add(this + " answers " + text(answer));
            socket.send(answer.put("address", request.getString("replyAddress")));
        }

        void note(JsonObject frame) {
            notes.add(this + " gets " + text(comparable(frame.copy(), wire)));
        }

        /** Returns when the bridge has handled all its frames. It notes the frames that come meanwhile. */
        void settle() throws Exception {
            String marker = "marker " + ++markerCount;
            socket.send(frame("publish", self).put("body", marker));
            for (JsonObject got = next(); !marker.equals(got.getValue("body")); got = next()) {
                note(got);
                assertThat(got).isNotSameAs(BridgeSocket.CLOSED);
            }
        }

        @Override
        public String toString() {
            return self.substring(prefix.length()) + " on " + wire;
        }
    }
}
