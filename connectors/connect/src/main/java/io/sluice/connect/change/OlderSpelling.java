package io.sluice.connect.change;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the values that the capture of one table spells in a way that PostgreSQL does not read. The message's header
 * {@code spelling} is a JSON object that names the way for each such column. Stateless.
 */
public final class OlderSpelling {
    public static final String HEADER = "spelling";

    /** Base64 of PostgreSQL's text. */
    public static final String BASE64 = "base64";

    /** Base64 of a little-endian number. The count of bits follows this prefix. */
    public static final String BITS = "bits:";

    /** An object with the fields x and y. */
    public static final String POINT = "point";

    /** The text of a JSON object. */
    public static final String HSTORE = "hstore";

    /** An object with PostgreSQL's text in its field text. */
    public static final String SHAPE = "shape";

    /** ISO 8601 with a year before 1 or after 9999. */
    public static final String YEAR = "year";

    private static final Pattern DATED = Pattern.compile("([+-]?\\d+)(-.*)");
    private static final int MAX_BITS = 8 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private OlderSpelling() {}

    /**
     * Replaces such fields of a row or key by PostgreSQL's text.
     *
     * @throws IllegalArgumentException if the header does not fit the row
     */
    public static void restore(Map<String, String> headers, JsonNode row) {
        String header = headers.get(HEADER);
        if (header == null || !headers.containsKey(ChangeLayout.OP) || !(row instanceof ObjectNode fields)) {
            return;
        }
        for (Map.Entry<String, JsonNode> way : parse(header).properties()) {
            if (fields.has(way.getKey())) {
                fields.set(way.getKey(), restored(way.getValue().asText(), fields.get(way.getKey())));
            }
        }
    }

    private static JsonNode restored(String way, JsonNode value) {
        if (value.isArray()) {
            ArrayNode elements = JSON.createArrayNode();
            value.forEach(element -> elements.add(restored(way, element)));
            return elements;
        }
        return value.isNull() ? value : TextNode.valueOf(text(way, value));
    }

    private static String text(String way, JsonNode value) {
        if (value.isBoolean()) {
            return value.asBoolean() ? "1" : "0";
        } else if (way.startsWith(BITS)) {
            return bits(Integer.parseInt(way.substring(BITS.length())), value.asText());
        }
        return switch (way) {
            case BASE64 -> new String(Base64.getDecoder().decode(value.asText()), StandardCharsets.UTF_8);
            case POINT -> "(" + value.path("x").asText() + "," + value.path("y").asText() + ")";
            case SHAPE -> value.path("text").asText();
            case YEAR -> dated(value.asText());
            case HSTORE -> pairs(parse(value.asText()));
            default -> throw new IllegalArgumentException("the spelling '" + way + "' is not known");
        };
    }

    private static String dated(String iso) {
        Matcher parts = DATED.matcher(iso);
        if (!parts.matches()) {
            return iso;
        }
        int year = Integer.parseInt(parts.group(1));
        String rest =
                parts.group(2).replace("Z", iso.contains("T") ? "+00" : "").replace('T', ' ');
        return String.format(Locale.ROOT, "%04d%s%s", year < 1 ? 1 - year : year, rest, year < 1 ? " BC" : "");
    }

    private static String bits(int count, String base64) {
        if (count > MAX_BITS) {
            throw new IllegalArgumentException("a value has at most " + MAX_BITS + " bits, not " + count);
        }
        BitSet bits = BitSet.valueOf(Base64.getDecoder().decode(base64));
        StringBuilder text = new StringBuilder();
        for (int i = count; i > 0; i--) {
            text.append(bits.get(i - 1) ? '1' : '0');
        }
        return text.toString();
    }

    private static String pairs(JsonNode object) {
        StringJoiner text = new StringJoiner(", ");
        for (Map.Entry<String, JsonNode> pair : object.properties()) {
            JsonNode value = pair.getValue();
            text.add(quoted(pair.getKey()) + "=>" + (value.isNull() ? "NULL" : quoted(value.asText())));
        }
        return text.toString();
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the header spelling or a value that it names is not JSON", e);
        }
    }
}
