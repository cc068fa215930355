package io.sluice.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.metrics.SettingTable;
import io.sluice.metrics.SettingTable.Treatment;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class JsonWarningsTest {
    private final AdapterRig rig = new AdapterRig();
    private final List<JsonObject> sent = new ArrayList<>();
    private WireReceiver receiver;

    @BeforeEach
    void open() {
        FakeWire wire = new FakeWire(rig.loop.openMemory(), rig.time::nowNs);
        Wire observed = (Wire) Proxy.newProxyInstance(
                Wire.class.getClassLoader(), new Class<?>[] {Wire.class}, (self, method, arguments) -> {
                    if (method.getName().equals("open")) {
                        receiver = (WireReceiver) arguments[1];
                    } else if (method.getName().equals("write") && arguments[0] instanceof String text) {
                        sent.add(new JsonObject(text));
                    }
                    return method.invoke(wire, arguments);
                });
        new JsonProtocol(4 << 20, List.of()).open(rig.loop).accept(observed);
        rig.admin.makeQueue("g/q", Map.of());
    }

    private void connect() {
        assertThat(warnings("connected", "'op':'connect','tenant':'acme','key':'" + AdapterRig.KEY + "'"))
                .isEmpty();
    }

    private void send(String fields) {
        receiver.read("{" + fields.replace('\'', '"') + "}");
    }

    /** Sends a request, and returns the warnings of the response with this op. */
    private List<String> warnings(String response, String fields) {
        sent.clear();
        send(fields);
        rig.time.pass(100);
        return warningsOf(sent.stream()
                .filter(each -> each.getString("op").equals(response))
                .findFirst()
                .orElseThrow(() -> new AssertionError(sent)));
    }

    private static List<String> warningsOf(JsonObject message) {
        return message.getJsonArray("warnings", new JsonArray()).stream()
                .map(String::valueOf)
                .toList();
    }

    @Test
    void fieldsWithAnEffectGetNoWarning() {
        connect();
        assertThat(warnings("confirm", "'op':'publish','id':1,'queue':'g/q','body':'','ttlMs':9000,'cron':null"))
                .isEmpty();
        assertThat(warnings("received", "'op':'receive','id':2,'queue':'g/q','leaseMs':1000"))
                .isEmpty();
        assertThat(rig.ignoredSettings()).isEmpty();
    }

    @Test
    void reportedForeignAndUnknownFieldsAreInTheResponse() {
        connect();
        assertThat(warnings("confirm", "'op':'publish','id':1,'queue':'g/q','body':'','afterMs':5,'waitMs':1,'ttl':1"))
                .containsExactly(
                        "The publish field 'afterMs' has no effect. The message is delivered at once. Use the"
                                + " operation schedule.",
                        "The publish field 'waitMs' has no effect. It belongs to another operation. Remove it, or use"
                                + " that operation.",
                        "The publish field 'ttl' has no effect. Sluice does not know it. Correct its spelling, or"
                                + " remove it.");
        assertThat(rig.ignoredSettings()).containsExactly("afterMs on g/q", "ttl on g/q", "waitMs on g/q");
    }

    @Test
    void eachKindOfResponseHasTheWarningsOfItsRequest() {
        assertThat(warnings("connected", "'op':'connect','id':1,'tenant':'acme','a':1,'key':'" + AdapterRig.KEY + "'"))
                .hasSize(1);
        String deferred = "'queue':'g/q','messageId':'m',";
        assertThat(warnings("confirm", "'op':'schedule'," + deferred + "'body':'','afterMs':9000,'repeatEvry':1"))
                .singleElement()
                .asString()
                .contains("'repeatEvry'", "delivered once");
        assertThat(warnings("decided", "'op':'cancel'," + deferred + "'b':1")).hasSize(1);
        assertThat(warnings("producerOpened", "'op':'openProducer','id':2,'group':'g','producer':'p','c':1"))
                .hasSize(1);
        assertThat(warnings("confirm", "'op':'transaction','group':'g','publish':[{'queue':'g/q','body':'','atMs':1}]"))
                .singleElement()
                .asString()
                .contains("'publish[].atMs'");
        assertThat(warnings("subscribed", "'op':'subscribe','id':3,'queue':'g/q','leaseMs':1"))
                .hasSize(1);
        assertThat(warnings("receiptsSettled", "'op':'settleReceipts','action':'ack','receipts':['AA'],'delayMs':5"))
                .hasSize(1);
    }

    @Test
    void aRequestWithoutAResponseWarnsInTheNextMessage() {
        connect();
        warnings("confirm", "'op':'publish','queue':'g/q','body':''");
        warnings("deliver", "'op':'subscribe','queue':'g/q'");
        int consumer = sent.get(sent.size() - 1).getInteger("consumer");
        send("'op':'nack','consumer':" + consumer + ",'tags':[1],'outcome':'discard','delayMs':5,'postpone':true");

        assertThat(warnings("heartbeat", "'op':'heartbeat','id':1")).hasSize(2);
        assertThat(rig.ignoredSettings())
                .containsExactly("delayMs with discard or release on ", "postpone without release on ");
    }

    @Test
    void aRefusedRequestIsNotReported() {
        connect();
        assertThat(warnings("reject", "'op':'publish','id':1,'queue':'none/q','body':'','afterMs':5"))
                .isEmpty();
        assertThat(warnings("error", "'op':'publish','id':1,'queue':'g/q','afterMs':5"))
                .isEmpty();
        assertThat(warnings("confirm", "'op':'publish','id':1,'queue':'g/q','body':''"))
                .isEmpty();
        assertThat(rig.ignoredSettings()).isEmpty();
    }

    @Test
    void anOptionThatTheQueueIgnoresIsInTheConfirm() {
        rig.admin.makeQueue("g/history", Map.of("form", "stream", "maxMessages", 10L));
        connect();
        assertThat(warnings("confirm", "'op':'publish','id':1,'queue':'g/history','body':'','delayMs':5"))
                .singleElement()
                .asString()
                .contains("'delayMs in a stream or state queue'");
    }

    @Test
    void manyFieldsAndRequestsStayWithinTheLimit() {
        connect();
        String unknown =
                IntStream.range(0, 1_000).mapToObj(i -> "'f" + i + "':1").collect(Collectors.joining(","));
        for (int id = 1; id <= 20; id++) {
            send("'op':'publish','id':" + id + ",'queue':'g/q','body':''," + unknown);
        }
        rig.time.pass(1_000);

        assertThat(sent).allMatch(each -> warningsOf(each).size() <= JsonWarnings.MAX_COUNT);
        assertThat(rig.ignoredSettings()).hasSize(8);
    }

    /** Otherwise a field with an effect would get a warning, or the table would name an effect that is missing. */
    @Test
    void theTableAndTheParserListTheSameFields() {
        assertThat(SettingTable.HTTP.scopes().stream()
                        .flatMap(scope -> scope.rows().stream())
                        .filter(row -> row.treatment() == Treatment.EFFECTIVE)
                        .flatMap(row -> row.names().stream())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(JsonRequestParser.REQUEST_FIELDS);
    }
}
