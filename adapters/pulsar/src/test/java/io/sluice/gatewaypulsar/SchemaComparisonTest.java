package io.sluice.gatewaypulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaypulsar.wire.Schema;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.SchemaValidationException;
import org.apache.avro.SchemaValidatorBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SchemaComparisonTest {
    private static final int AVRO = 4;
    private static final int KEY_VALUE = 15;
    private static final int PROTOBUF_NATIVE = 20;

    private static Schema schema(int type, String definition) {
        return new Schema(type, definition.replace('\'', '"').getBytes(UTF_8), Map.of());
    }

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    private static String problem(SchemaStrategy strategy, String schema, String earlier) {
        return new SchemaComparison(strategy).problem(schema(AVRO, schema), schema(AVRO, earlier));
    }

    private static String joined(int count, IntFunction<String> each) {
        return IntStream.range(0, count).mapToObj(each).collect(Collectors.joining(","));
    }

    private static boolean validatorAccepts(String reader, String writer) {
        try {
            new SchemaValidatorBuilder()
                    .canReadStrategy()
                    .validateLatest()
                    .validate(parse(reader), List.of(parse(writer)));
            return true;
        } catch (SchemaValidationException refused) {
            return false;
        }
    }

    private static org.apache.avro.Schema parse(String text) {
        return new org.apache.avro.Schema.Parser().parse(text.replace('\'', '"'));
    }

    @Test
    void agreesWithAvrosValidatorOnEachPair() {
        List<String> types = List.of(
                "'int'",
                "'long'",
                "'string'",
                "'bytes'",
                "['null','int']",
                "['null','R']",
                "{'type':'array','items':'int'}",
                "{'type':'array','items':['null','long']}",
                "{'type':'map','values':'string'}",
                "{'type':'enum','name':'E','symbols':['A']}",
                "{'type':'enum','name':'E','symbols':['A','B']}",
                "{'type':'enum','name':'F','symbols':['A']}",
                "{'type':'fixed','name':'X','size':4}",
                "{'type':'fixed','name':'X','size':8}",
                record("In", "{'name':'a','type':'int'}"),
                record("Other", "{'name':'a','type':'long'},{'name':'b','type':'int','default':1}"),
                "['null'," + record("In", "{'name':'a','type':'string'}") + "]",
                "['null'," + record("Other", "{'name':'a','type':'int'}") + "]");
        List<String> schemas = Stream.concat(
                        types.stream().map(type -> "{'name':'f','type':" + type + "}"),
                        Stream.of(
                                "",
                                "{'name':'f','type':'int','default':0}",
                                "{'name':'g','type':'long','aliases':['f']}"))
                .map(fields -> record("R", fields))
                .toList();

        for (String reader : schemas) {
            for (String writer : schemas) {
                boolean reads = validatorAccepts(reader, writer);
                assertThat(problem(SchemaStrategy.BACKWARD, reader, writer).isEmpty())
                        .as("%s reads %s", reader, writer)
                        .isEqualTo(reads);
                assertThat(problem(SchemaStrategy.FORWARD, writer, reader).isEmpty())
                        .isEqualTo(reads);
            }
        }
    }

    @Test
    void takesAReferenceInTheFormOfAnObject() {
        String colour = "{'name':'a','type':{'type':'enum','name':'E','symbols':['A']}},";

        assertThat(problem(
                        SchemaStrategy.FULL,
                        record("R$In", colour + "{'name':'b','type':{'type':'E'}}"),
                        record("R", colour + "{'name':'b','type':'E'}")))
                .isEmpty();
    }

    @Test
    void doesNotExpandReferencesThatDoubleOnEachLevel() {
        String levels = joined(
                60,
                n -> "{'name':'f" + n + "','type':"
                        + record(
                                "L" + n,
                                n == 0
                                        ? ""
                                        : joined(
                                                2, i -> "{'name':'x" + i + "','type':'L" + (n - 1) + "','default':{}}"))
                        + ",'default':{}}");

        assertThat(problem(SchemaStrategy.FULL, record("R", levels), record("R", levels)))
                .isEmpty();
        assertThat(problem(SchemaStrategy.FULL, record("R", levels), record("R", "")))
                .isEmpty();
    }

    @Test
    void endsAtItsLimits() {
        String empty = record("R", "");
        IntFunction<String> union = side -> record(
                "R",
                "{'name':'f','type':[" + joined(1_000, n -> record("S" + side + "x" + n, "{'name':'a','type':'int'}"))
                        + "]}");
        String deep = "{'type':'array','items':".repeat(300) + "'int'" + "}".repeat(300);
        String wide = record("R", joined(5_000, n -> "{'name':'f" + n + "','type':'int'}"));

        assertThat(problem(SchemaStrategy.FULL, union.apply(1), union.apply(2))).contains("100000 steps or 1000 ms");
        assertThat(problem(SchemaStrategy.FULL, deep, empty)).contains("more than 200 levels");
        assertThat(problem(SchemaStrategy.FULL, wide, empty)).contains("more than 5000 types");
        assertThat(problem(SchemaStrategy.FULL, empty, " ".repeat(300_000) + empty))
                .contains("exceeds 262144 bytes");
    }

    @Test
    void refusesDefinitionsThatAreNotValid() {
        List<Schema> invalid = List.of(
                schema(AVRO, ""),
                schema(AVRO, "{"),
                schema(AVRO, "7"),
                schema(AVRO, "['int','long']"),
                schema(AVRO, record("R", "{'name':'f','type':'Missing'}")),
                schema(AVRO, record("R", "3")),
                schema(KEY_VALUE, "abc"),
                schema(KEY_VALUE, "abcdefgh"));

        assertThat(invalid)
                .allSatisfy(each -> assertThat(new SchemaComparison(SchemaStrategy.FULL).problem(each, null))
                        .isNotEmpty());
    }

    @Test
    void comparesTheRootMessagesOfNativeProtobuf() {
        Schema order = schema(PROTOBUF_NATIVE, "{'rootMessageTypeName':'Order'}");

        assertThat(new SchemaComparison(SchemaStrategy.FULL)
                        .problem(schema(PROTOBUF_NATIVE, "{'rootMessageTypeName':'Order','more':1}"), order))
                .isEmpty();
        assertThat(new SchemaComparison(SchemaStrategy.FULL)
                        .problem(schema(PROTOBUF_NATIVE, "{'rootMessageTypeName':'Bill'}"), order))
                .isEqualTo("the root message is Bill, but the topic has Order");
    }
}
