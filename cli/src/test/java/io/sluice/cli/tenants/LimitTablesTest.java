package io.sluice.cli.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.cli.terminal.Printer;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class LimitTablesTest {
    @Test
    void usageShowsTheHeapBelowTheLimits() throws Exception {
        JsonNode answer = new ObjectMapper().readTree("""
                {"usage": {"queues": {"limit": 10, "used": 2}},
                 "heap": {"node": "n2", "heldBytes": 900, "limitBytes": 800,
                          "uses": {"backlog": 870, "clients": 30}, "room": {"backlog": 0, "clients": 170}}}
                """);
        StringWriter out = new StringWriter();

        new Printer(new PrintWriter(out), false).rows(answer, LimitTables.usage(answer), LimitTables.USAGE);

        assertThat(out.toString()).isEqualToNormalizingNewlines("""
                LIMIT         ALLOWED  NOW
                queues        10       2 used
                heap          800      900 used on node n2
                heap.backlog  -        870 used, more is rejected
                heap.clients  -        30 used, capacity for 170
                """);
    }
}
