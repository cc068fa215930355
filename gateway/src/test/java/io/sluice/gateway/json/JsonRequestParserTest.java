package io.sluice.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeWire;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import it.unimi.dsi.fastutil.longs.LongList;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JsonRequestParserTest {
    private static final String MANY_NODES = "[" + "{},'',".repeat(140_000) + "[]]";

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static JsonObject parse(String text) {
        return JsonRequestParser.parse(json(text), new ArrayList<>());
    }

    private static JsonObject parse(Buffer bytes) {
        return JsonRequestParser.parse(bytes, new ArrayList<>());
    }

    private static String headers(int count) {
        return IntStream.range(0, count).mapToObj(i -> "'h" + i + "':''").collect(Collectors.joining(",", "{", "}"));
    }

    /** Sends the requests over one WebSocket, and returns the op of each response. */
    private static List<String> responsesTo(String... requests) {
        AdapterRig rig = new AdapterRig();
        FakeWire wire = new FakeWire(rig.loop.openMemory(), rig.time::nowNs);
        List<WireReceiver> receivers = new ArrayList<>();
        List<String> ops = new ArrayList<>();
        Wire observed = (Wire) Proxy.newProxyInstance(
                Wire.class.getClassLoader(), new Class<?>[] {Wire.class}, (self, method, arguments) -> {
                    if (method.getName().equals("open")) {
                        receivers.add((WireReceiver) arguments[1]);
                    } else if (method.getName().equals("write") && arguments[0] instanceof String text) {
                        ops.add(new JsonObject(text).getString("op"));
                    }
                    return method.invoke(wire, arguments);
                });
        new JsonProtocol(4 << 20, List.of()).open(rig.loop).accept(observed);
        for (String request : requests) {
            receivers.get(0).read(json(request));
            rig.time.pass(100);
        }
        return ops;
    }

    @Test
    void aRequestWithManyNodesIsServedOrRefusedAlone() {
        assertThat(responsesTo(
                        "{'op':'connect','tenant':'acme','key':'" + AdapterRig.KEY + "'}",
                        "{'op':'transaction','id':1,'group':'g','publish':" + MANY_NODES + "}",
                        "{'op':'publish','id':2,'queue':'" + AdapterRig.JOBS + "','body':'','own':" + MANY_NODES + "}"))
                .containsExactly("connected", "error", "confirm");
    }

    @Test
    void theLargestTransactionIsParsedWhole() {
        String message = "{'queue':'g/q','body':'b','key':null,'ttlMs':5000000000,'headers':" + headers(64) + "}";
        String text = json("{'mandatory':true,'publish':[" + String.join(",", Collections.nCopies(1_024, message))
                + "],'settle':[{'consumer':1}]}");

        assertThat(parse(text).encode().equals(text)).isTrue();
    }

    @Test
    void noFieldKeepsNodesThatAnOperationCannotRead() {
        for (String value : List.of(MANY_NODES, headers(5_000))) {
            for (String field : List.of("own", "body", "headers", "publish", "settle", "received", "receipts")) {
                assertThat(parse("{'" + field + "':" + value + "}").getMap().toString())
                        .hasSizeLessThan(50);
            }
            assertThat(parse("{'publish':[{'publish':" + value + "}]}").encode())
                    .isEqualTo(json("{'publish':[{}]}"));
        }
        assertThat(parse(headers(5_000))).isEmpty();
        assertThat(parse("{'tags':" + MANY_NODES + "}").getValue("tags"))
                .isEqualTo(new JsonRequestParser.ParsedTags(LongList.of(), 0));
    }

    @Test
    void aSkippedValueIsRefusedWhenItIsRead() {
        JsonFields wrongType = new JsonFields(parse("{'body':{'a':1}}"));
        JsonFields tooMany = new JsonFields(parse("{'body':'','headers':" + headers(100) + "}"));
        JsonRequests.message(wrongType);
        JsonRequests.message(tooMany);

        assertThat(wrongType.problem()).isEqualTo("body must be a string");
        assertThat(tooMany.problem()).isEqualTo("100 headers, at most 64 are allowed");
    }

    @Test
    void commentsRepeatedFieldsAndOtherEncodingsAreAccepted() {
        for (String encoding : List.of("UTF-8", "UTF-16BE")) {
            Buffer bytes = Buffer.buffer(json("{/*'*/'body':[],'body':'•'}"), encoding);
            assertThat(parse(bytes)).isEqualTo(new JsonObject(bytes));
        }
    }

    @Test
    void malformedTextIsRefusedAlsoWhereItIsSkipped() {
        for (String text : List.of("", "null", "[]", "{}{}", "{", "{'tags':[1", "{'own':[}", "{'own':'\\x'}")) {
            assertThatThrownBy(() -> parse(text)).as(text).isInstanceOf(DecodeException.class);
        }
    }

    @Test
    void repeatedTagsAreKeptOnce() {
        JsonObject request = parse("{'settle':[{'tags':[5000000000," + "9,7,".repeat(150_000) + "8]}]}");
        assertThat(request.getJsonArray("settle").getJsonObject(0).getValue("tags"))
                .isEqualTo(new JsonRequestParser.ParsedTags(LongList.of(7, 8, 9, 5_000_000_000L), -1));

        for (String invalid : List.of("0", "1.5", "null", "[1]", "9".repeat(20))) {
            JsonFields fields = new JsonFields(parse("{'tags':[1," + invalid + ",-1]}"));
            JsonRequests.tags(fields);
            assertThat(fields.problem()).startsWith("tags[1] must be");
        }
    }

    @Test
    void noFieldNameIsCachedBeyondItsRequest() {
        String text = json("{'body':''}");
        Buffer bytes = Buffer.buffer(text);

        assertThat(firstName(parse(text))).isNotSameAs(firstName(parse(text)));
        assertThat(firstName(parse(bytes))).isNotSameAs(firstName(parse(bytes)));
    }

    private static String firstName(JsonObject request) {
        return request.fieldNames().iterator().next();
    }

    @Test
    void malformedUtf8IsRefused() {
        Buffer latin = Buffer.buffer(json("{'body':'ü'}"), "ISO-8859-1");
        assertThatThrownBy(() -> parse(latin)).isInstanceOf(DecodeException.class);
    }

    /** The parser drops a field that it does not list, so an operation would silently take its default. */
    @Test
    void listsEachFieldThatAnOperationReads() throws IOException {
        Pattern read = Pattern.compile("fields\\.\\w+\\(\"(\\w+)\"");
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/sluice/gateway/json"))) {
            for (Path file : files.toList()) {
                read.matcher(Files.readString(file)).results().forEach(found -> names.add(found.group(1)));
            }
        }
        names.removeAll(JsonRequestParser.RECEIVED_FIELDS);
        assertThat(names).contains("holds", "postpone").isSubsetOf(JsonRequestParser.REQUEST_FIELDS);
    }
}
