package io.sluice.gatewayrocketmq.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads and writes headers in JSON, which Java clients use for each message. So it builds no tree. Stateless. */
final class JsonHeaders {
    /** It caches no field names, since clients choose them. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private JsonHeaders() {}

    /** @throws Declined if the header is malformed */
    static Command read(ByteBuf header, byte[] body) {
        try (JsonParser in = FACTORY.createParser(header.toString(UTF_8))) {
            requireObject(in.nextToken());
            return read(in, body);
        } catch (IOException e) {
            throw Declined.malformed("its header is not valid JSON, or has a value of the wrong type");
        }
    }

    private static Command read(JsonParser in, byte[] body) throws IOException {
        int code = 0;
        int version = 0;
        int opaque = 0;
        int flag = 0;
        String remark = "";
        Map<String, String> fields = new TreeMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            switch (in.nextToken() == JsonToken.VALUE_NULL ? "" : name) {
                case "code" -> code = in.getIntValue();
                case "version" -> version = in.getIntValue();
                case "opaque" -> opaque = in.getIntValue();
                case "flag" -> flag = in.getIntValue();
                case "remark" -> remark = text(in);
                case "extFields" -> readFields(in, fields);
                default -> in.skipChildren();
            }
        }
        return new Command(code, version, opaque, flag, /* binary= */ false, remark, fields, body);
    }

    private static void readFields(JsonParser in, Map<String, String> fields) throws IOException {
        requireObject(in.currentToken());
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            if (in.nextToken() != JsonToken.VALUE_NULL) {
                fields.put(name, text(in));
            }
        }
    }

    private static String text(JsonParser in) throws IOException {
        if (in.currentToken().isStructStart()) {
            throw Declined.malformed("its header has an object or an array where a text is due");
        }
        return in.getText();
    }

    private static void requireObject(@Nullable JsonToken token) {
        if (token != JsonToken.START_OBJECT) {
            throw Declined.malformed("it has no JSON object where one is due");
        }
    }

    static void write(Command command, ByteBuf header) {
        OutputStream bytes = new ByteBufOutputStream(header);
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            out.writeStartObject();
            out.writeNumberField("code", command.code());
            out.writeStringField("language", "JAVA");
            out.writeNumberField("version", command.version());
            out.writeNumberField("opaque", command.opaque());
            out.writeNumberField("flag", command.flag());
            out.writeObjectFieldStart("extFields");
            for (Map.Entry<String, String> field : command.fields().entrySet()) {
                out.writeStringField(field.getKey(), field.getValue());
            }
            out.writeEndObject();
            if (!command.remark().isEmpty()) {
                out.writeStringField("remark", command.remark());
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
