package io.sluice.connect.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.protocol.Message;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Publishes the benchmark's rows as a capture of many tables would. <em>Confined to:</em> one thread. */
final class CapturedRows {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final SluiceClient client;
    private final String queue;
    private final String table;
    private Transaction batch;
    private long seq;

    CapturedRows(SluiceClient client, String queue, String table) {
        this.client = client;
        this.queue = queue;
        this.table = table;
        this.batch = client.transaction();
    }

    void publish(int rowCount, int rowsInATransaction) throws IOException {
        add(ChangeLayout.BEGIN_SNAPSHOT, Map.of(ChangeLayout.TABLES, List.of(table)));
        add(ChangeLayout.END_SNAPSHOT, Map.of());
        for (long id = 1; id <= rowCount; id++) {
            add(ChangeLayout.INSERT, Map.of("id", id, "message_key", PlainJdbc.key(id), "body", PlainJdbc.body(id)));
            if (id % rowsInATransaction == 0 || id == rowCount) {
                add(ChangeLayout.COMMIT, Map.of());
            }
        }
        batch.commit().join();
    }

    private void add(String op, Map<String, Object> body) throws IOException {
        if (++seq % PlainJdbc.BATCH == 0) {
            batch.commit().join();
            batch = client.transaction();
        }
        batch.publish(
                queue,
                Message.of(JSON.writeValueAsBytes(body))
                        .withKey(table)
                        .withHeaders(Map.of(ChangeLayout.OP, op, ChangeLayout.SEQ, String.valueOf(seq))));
    }
}
