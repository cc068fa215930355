package io.sluice.protocols.kafka.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.protocols.Account;
import io.sluice.testsupport.Eventually;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A connection for single requests, in versions that name topics and one group. It opens again after a close. */
final class ScriptedLink implements AutoCloseable {
    private static final Set<Errors> NOT_READY = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private final ScriptedBroker broker;
    private final ArrayDeque<RequestHeader> unanswered = new ArrayDeque<>();
    private Socket socket;
    private int lastId;

    ScriptedLink(ScriptedBroker broker) {
        this.broker = broker;
    }

    private static short version(ApiKeys api) {
        return switch (api) {
            case FETCH -> 11;
            case PRODUCE -> 8;
            case OFFSET_COMMIT, JOIN_GROUP -> 9;
            case OFFSET_FETCH -> 7;
            case DESCRIBE_GROUPS -> 6;
            case LIST_OFFSETS, SYNC_GROUP, LEAVE_GROUP -> 5;
            case HEARTBEAT -> 4;
            default -> 1;
        };
    }

    void open() throws IOException {
        if (socket == null) {
            socket = new Socket(Account.HOST, broker.port());
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            if (!broker.token().isEmpty()) {
                ask(new SaslHandshakeRequestData().setMechanism("PLAIN"));
                ask(new SaslAuthenticateRequestData()
                        .setAuthBytes(broker.token().getBytes(UTF_8)));
            }
        }
    }

    void send(ApiMessage request) throws IOException {
        open();
        ApiKeys api = ApiKeys.forId(request.apiKey());
        RequestHeader header = new RequestHeader(api, version(api), "script", ++lastId);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        unanswered.add(header);
    }

    AbstractResponse answer() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), unanswered.remove());
    }

    static boolean isFinal(AbstractResponse answer) {
        return Collections.disjoint(answer.errorCounts().keySet(), NOT_READY);
    }

    /** Asks again while the broker is not ready, as clients do. */
    AbstractResponse ask(ApiMessage request) {
        return Eventually.gets(() -> {
            try {
                send(request);
                AbstractResponse answer = answer();
                return isFinal(answer) ? answer : null;
            } catch (IOException | RuntimeException e) {
                throw new AssertionError("no answer to " + request, e);
            }
        });
    }

    /** The errors in the answer, at any level. */
    List<Errors> errors(ApiMessage request) {
        return ask(request).errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .sorted()
                .toList();
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
            unanswered.clear();
        }
    }
}
