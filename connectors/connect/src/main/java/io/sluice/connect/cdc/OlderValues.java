package io.sluice.connect.cdc;

import static io.sluice.connect.cdc.JsonValues.base64;
import static io.sluice.connect.cdc.JsonValues.quote;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.connect.change.OlderSpelling;
import io.sluice.connect.postgres.PgType;
import io.sluice.connect.postgres.ValueTexts;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.util.HStoreConverter;

/**
 * Spells values for the capture of one table. Its consumers rely on the spelling of Debezium's converters, which
 * earlier releases used. That stays wherever it kept the value. Stateless.
 */
final class OlderValues {
    private static final Set<String> AS_USUAL =
            Set.of(("bool int2 int4 int8 oid money bytea text varchar bpchar char name uuid json"
                            + " jsonb xml inet cidr macaddr macaddr8 tsvector"
                            + " int4range int8range numrange daterange tsrange"
                            + " tstzrange int2vector oidvector citext ltree isbn sparsevec")
                    .split(" "));
    private static final Set<String> USUAL_IN_ARRAYS =
            Set.of("bit", "varbit", "point", "line", "lseg", "path", "polygon", "circle", "vector", "halfvec");
    private static final Pattern DATE =
            Pattern.compile("(\\d+)(-\\d\\d-\\d\\d)(?: ([\\d:]+)\\.?(\\d*))?(?:\\+00)?( BC)?");
    private static final Pattern INTERVAL =
            Pattern.compile("P(-?\\d+Y)?(-?\\d+M)?(-?\\d+D)?T?(-?\\d+H)?(-?\\d+M)?(.+S)?");
    private static final int MICROS = 6;

    private OlderValues() {}

    /** @param way learns the {@link OlderSpelling} if PostgreSQL would not read the result */
    static String of(PgType type, String text, Consumer<String> way) {
        PgType element = type.element();
        if (element == null ? AS_USUAL.contains(type.name()) : USUAL_IN_ARRAYS.contains(element.name())) {
            return JsonValues.of(type, text);
        } else if (element != null) {
            return JsonValues.array(element, text, each -> of(element, each, way));
        }
        return switch (type.name()) {
            case "float4" -> JsonValues.isNumber(text) ? Float.valueOf(text).toString() : quote(text);
            case "float8" -> number(text);
            case "numeric" -> quote(text.equals("NaN") ? "NAN" : text);
            case "timestamptz" -> quote(date(type, ValueTexts.inUtc(text), way));
            case "date", "timestamp" -> quote(date(type, text, way));
            case "time" -> quote(text.startsWith("24") ? text : text + "Z");
            case "timetz" -> text.endsWith("+00") ? quote(text.replace("+00", "Z")) : JsonValues.of(type, text);
            case "interval" -> quote(interval(text));
            case "bit", "varbit" -> bits(type, text, way);
            case "vector", "halfvec" -> text;
            case "hstore" -> {
                way.accept(OlderSpelling.HSTORE);
                ObjectNode pairs = JsonNodeFactory.instance.objectNode();
                HStoreConverter.fromString(text).forEach(pairs::put);
                yield quote(pairs.toString());
            }
            case "point", "line", "lseg", "box", "path", "polygon", "circle", "geometry", "geography" -> {
                way.accept(type.name().equals("point") ? OlderSpelling.POINT : OlderSpelling.SHAPE);
                yield OlderShapes.of(type.name(), text);
            }
            default -> {
                way.accept(OlderSpelling.BASE64);
                yield base64((type.name().equals("tstzmultirange") ? ValueTexts.inUtc(text) : text)
                        .getBytes(StandardCharsets.UTF_8));
            }
        };
    }

    static String number(String text) {
        return JsonValues.isNumber(text) ? Double.valueOf(text).toString() : quote(text);
    }

    private static String date(PgType type, String text, Consumer<String> way) {
        Matcher parts = DATE.matcher(text);
        if (!parts.matches()) {
            return text;
        }
        String year = parts.group(1);
        if (!JsonValues.hasUsualYear(text)) {
            way.accept(OlderSpelling.YEAR);
            int number = parts.group(5) == null ? Integer.parseInt(year) : 1 - Integer.parseInt(year);
            year = number == 0 ? "0000" : String.format(Locale.ROOT, "%+05d", number);
        }
        if (parts.group(3) == null) {
            return year + parts.group(2) + "Z";
        }
        String fraction = parts.group(4);
        if (type.name().equals("timestamptz")) {
            fraction += "0".repeat(Math.max(0, (type.modifier() < 0 ? MICROS : type.modifier()) - fraction.length()));
        }
        return year + parts.group(2) + "T" + parts.group(3) + (fraction.isEmpty() ? "" : "." + fraction) + "Z";
    }

    /** Writes also the fields that are zero. */
    private static String interval(String text) {
        Matcher fields = INTERVAL.matcher(text);
        if (!fields.matches()) {
            return text;
        }
        StringBuilder all = new StringBuilder("P");
        for (int i = 0; i < fields.groupCount(); i++) {
            all.append(i == 3 ? "T" : "")
                    .append(Objects.requireNonNullElse(fields.group(i + 1), "0" + "YMDHMS".charAt(i)));
        }
        return all.toString();
    }

    private static String bits(PgType type, String text, Consumer<String> way) {
        if (type.modifier() != 1 || type.name().equals("varbit")) {
            way.accept(OlderSpelling.BITS + text.length());
        }
        if (type.modifier() == 1 && !text.isEmpty()) {
            return String.valueOf(text.equals("1"));
        }
        BitSet bits = new BitSet();
        for (int i = 0; i < text.length(); i++) {
            bits.set(i, text.charAt(text.length() - 1 - i) == '1');
        }
        return base64(bits.toByteArray());
    }
}
