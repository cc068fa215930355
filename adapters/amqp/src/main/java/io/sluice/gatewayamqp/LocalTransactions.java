package io.sluice.gatewayamqp;

import io.sluice.config.OverdraftPurpose;
import io.sluice.gatewayamqp.message.ArrivedMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;

/** The coordinator of one connection: declares and discharges its transactions. */
final class LocalTransactions {
    private static final int MAX_OPEN = 1024;
    private static final int OPEN_BYTES = 330;
    private static final int MAX_CONTROL_BYTES = 1024;

    private final AmqpConnection connection;
    private final Map<Binary, LocalTransaction> open = new HashMap<>();
    private long lastId;

    LocalTransactions(AmqpConnection connection) {
        this.connection = connection;
    }

    static AmqpFault notDistributed() {
        return new AmqpFault(AmqpFault.NOT_IMPLEMENTED, "there are no distributed transactions: use a local one");
    }

    void control(IncomingLink.Arrival arrival, ArrivedMessage message) {
        ByteBuffer body = message.bodySections();
        Object request =
                body.remaining() <= MAX_CONTROL_BYTES && connection.codec.read(body) instanceof AmqpValue<?> value
                        ? value.getValue()
                        : null;
        if (request instanceof Declare declare) {
            declare(arrival, declare);
        } else if (request instanceof Discharge discharge) {
            LocalTransaction transaction = find(discharge.getTxnId());
            open.remove(discharge.getTxnId());
            connection.core.heap().add(-OPEN_BYTES);
            if (discharge.getFail()) {
                transaction.rollBack();
                arrival.settle(Accepted.getInstance());
            } else {
                transaction.commit(arrival);
            }
        } else {
            throw new AmqpFault(AmqpFault.DECODE_ERROR, "a coordinator takes only declare and discharge");
        }
    }

    private void declare(IncomingLink.Arrival arrival, Declare declare) {
        if (declare.getGlobalId() != null) {
            throw notDistributed();
        }
        if (open.size() >= MAX_OPEN) {
            throw new AmqpFault(
                    AmqpFault.LIMIT_EXCEEDED, "the connection has " + MAX_OPEN + " open transactions: discharge one");
        }
        // A client needs one for each coordinator to ack at all.
        String full = open.size() < arrival.link().container.linkCount
                ? connection.core.heap().overdraftRefusal(OPEN_BYTES, OverdraftPurpose.ACK)
                : connection.core.heap().refusal(OPEN_BYTES);
        if (full != null) {
            throw new AmqpFault(AmqpFault.LIMIT_EXCEEDED, full);
        }
        connection.core.heap().add(OPEN_BYTES);
        Binary id = new Binary(ByteBuffer.allocate(Long.BYTES).putLong(++lastId).array());
        open.put(id, new LocalTransaction(arrival.link(), id));
        arrival.settle(new Declared().setTxnId(id));
    }

    LocalTransaction find(Binary id) {
        LocalTransaction found = open.get(id);
        if (found == null) {
            throw new AmqpFault("amqp:transaction:unknown-id", "this connection has no such transaction: declare one");
        }
        return found;
    }

    /** Clients do not wait for the outcomes of a transaction's sends. So a refused one must fail the commit. */
    void spoil(Binary id, AmqpFault reason) {
        LocalTransaction found = open.get(id);
        if (found != null) {
            found.spoil(String.valueOf(reason.getMessage()));
        }
    }

    void rollBackAllOf(LinkEnd coordinator) {
        for (Iterator<LocalTransaction> all = open.values().iterator(); all.hasNext(); ) {
            LocalTransaction each = all.next();
            if (each.coordinator.equals(coordinator)) {
                all.remove();
                connection.core.heap().add(-OPEN_BYTES);
                each.rollBack();
            }
        }
    }

    void abandon() {
        open.values().forEach(LocalTransaction::free);
        open.clear();
    }
}
