package io.sluice.protocol;

import io.sluice.protocol.SelectorTerm.Op;
import io.sluice.protocol.SelectorTerm.Type;
import io.sluice.protocol.SelectorTokens.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses one selector by recursive descent, and checks its types and its depth. */
final class SelectorParser {
    /** Of parentheses, signs and NOT. The tree may be twice as deep. */
    private static final int MAX_NESTING = Selector.MAX_TOKENS;
    /** A pair takes much more of the stack than a sign. */
    private static final int PARENTHESES_LEVELS = 2;
    /** Longer chains of AND or OR become balanced trees. Shorter ones keep the shape that format 3 gave them. */
    private static final int MAX_CHAIN = Selector.MAX_TOKENS / 2;

    private final SelectorTokens tokens;
    private final List<XpathTerm> paths = new ArrayList<>();
    private int nesting;

    SelectorParser(SelectorTokens tokens) {
        this.tokens = tokens;
    }

    /** The conditions that a top-level AND joins. */
    List<SelectorTerm> conjuncts() {
        SelectorTerm root = or();
        if (tokens.kind() != Kind.END) {
            throw tokens.error("expected an operator, AND, OR or the end");
        }
        if (root.isDeeperThan(2 * MAX_NESTING)) {
            throw tooDeep();
        }
        List<SelectorTerm> conjuncts = new ArrayList<>();
        flatten(condition(root), conjuncts);
        if (conjuncts.stream().filter(term -> term.op() == Op.XPATH).count() != paths.size()) {
            throw new IllegalArgumentException("selector: only a top-level AND may join an XPATH to the rest;"
                    + " use \"or\" and not() inside the path");
        }
        return conjuncts;
    }

    /** After {@link #conjuncts}. */
    List<XpathTerm> paths() {
        return List.copyOf(paths);
    }

    private static void flatten(SelectorTerm term, List<SelectorTerm> conjuncts) {
        if (term.op() == Op.AND) {
            term.operands().forEach(operand -> flatten(operand, conjuncts));
        } else {
            conjuncts.add(term);
        }
    }

    private SelectorTerm or() {
        List<SelectorTerm> terms = new ArrayList<>(List.of(and()));
        while (tokens.accept("OR")) {
            terms.set(0, condition(terms.get(0)));
            terms.add(condition(and()));
        }
        return join(Op.OR, terms);
    }

    private SelectorTerm and() {
        List<SelectorTerm> terms = new ArrayList<>(List.of(negation()));
        while (tokens.accept("AND")) {
            terms.set(0, condition(terms.get(0)));
            terms.add(condition(negation()));
        }
        return join(Op.AND, terms);
    }

    private static SelectorTerm join(Op op, List<SelectorTerm> terms) {
        int half = terms.size() / 2;
        return terms.size() > MAX_CHAIN
                ? SelectorTerm.of(op, join(op, terms.subList(0, half)), join(op, terms.subList(half, terms.size())))
                : terms.stream()
                        .reduce((left, right) -> SelectorTerm.of(op, left, right))
                        .orElseThrow();
    }

    private void descend(int levels) {
        nesting += levels;
        if (nesting > MAX_NESTING) {
            throw tooDeep();
        }
    }

    private SelectorTerm nested(Supplier<SelectorTerm> inner) {
        descend(1);
        SelectorTerm term = inner.get();
        nesting--;
        return term;
    }

    private IllegalArgumentException tooDeep() {
        return tokens.error(
                "nested more than " + MAX_NESTING + " levels deep, counting parentheses twice; simplify it");
    }

    private SelectorTerm negation() {
        return tokens.accept("NOT") ? not(condition(nested(this::negation))) : comparison();
    }

    private static SelectorTerm not(SelectorTerm term) {
        return SelectorTerm.of(Op.NOT, term);
    }

    private SelectorTerm comparison() {
        SelectorTerm left = sum();
        if (tokens.accept("=")) {
            return compare(Op.EQUAL, left, sum());
        } else if (tokens.accept("<>")) {
            return not(compare(Op.EQUAL, left, sum()));
        } else if (tokens.accept("<")) {
            return compare(Op.LESS, left, sum());
        } else if (tokens.accept(">")) {
            return compare(Op.LESS, sum(), left);
        } else if (tokens.accept("<=")) {
            return not(compare(Op.LESS, sum(), left));
        } else if (tokens.accept(">=")) {
            return not(compare(Op.LESS, left, sum()));
        } else if (tokens.accept("IS")) {
            boolean negated = tokens.accept("NOT");
            tokens.expect("NULL");
            SelectorTerm isNull = SelectorTerm.of(Op.IS_NULL, left);
            return negated ? not(isNull) : isNull;
        }
        boolean negated = tokens.accept("NOT");
        SelectorTerm membership = membership(left);
        if (membership == null && negated) {
            throw tokens.error("expected BETWEEN, IN or LIKE");
        }
        return membership == null ? left : negated ? not(membership) : membership;
    }

    private @Nullable SelectorTerm membership(SelectorTerm left) {
        if (tokens.accept("BETWEEN")) {
            SelectorTerm low = sum();
            tokens.expect("AND");
            return compare(Op.BETWEEN, left, low, sum());
        }
        if (tokens.accept("IN")) {
            List<SelectorTerm> operands = new ArrayList<>(List.of(left));
            tokens.expect("(");
            do {
                operands.add(signed());
            } while (tokens.accept(","));
            tokens.expect(")");
            return compare(Op.IN, operands.toArray(SelectorTerm[]::new));
        }
        return tokens.accept("LIKE") ? like(left) : null;
    }

    private SelectorTerm compare(Op op, SelectorTerm... operands) {
        List<Type> types = Stream.of(operands).map(SelectorTerm::type).toList();
        if (types.contains(Type.CONDITION) && (op != Op.EQUAL || types.contains(Type.NUMBER))) {
            throw tokens.error("compare a condition only with TRUE, FALSE or a header, by = or <>");
        }
        if (Stream.of(operands).anyMatch(SelectorParser::isDifferenceOfNames) && types.contains(Type.TEXT)) {
            throw tokens.error("a subtraction is compared with a text; put a name with a hyphen in double quotes");
        }
        return SelectorTerm.of(op, operands);
    }

    private static boolean isDifferenceOfNames(SelectorTerm term) {
        return term.op() == Op.SUBTRACT && term.operand(1).op() == Op.FIELD;
    }

    private SelectorTerm like(SelectorTerm left) {
        if (left.type() != Type.FIELD && left.type() != Type.TEXT) {
            throw tokens.error("LIKE needs a header on its left; put a name with a hyphen in double quotes");
        }
        int at = tokens.start();
        int[] written = text().codePoints().toArray();
        int[] escape = tokens.accept("ESCAPE") ? text().codePoints().toArray() : new int[] {-1};
        if (escape.length != 1) {
            throw tokens.error(at, "give ESCAPE exactly one character");
        }
        StringBuilder pattern = new StringBuilder();
        boolean escaped = false;
        for (int c : written) {
            if (!escaped && c == escape[0]) {
                escaped = true;
            } else if (!escaped && (c == '%' || c == '_')) {
                pattern.append(c == '%' ? SelectorTerm.ANY_CHARS : SelectorTerm.ONE_CHAR);
            } else {
                pattern.append(SelectorTerm.utf8(Character.toString(c)));
                escaped = false;
            }
        }
        if (escaped) {
            throw tokens.error(at, "the pattern ends with its escape character; double that");
        }
        return new SelectorTerm(Op.LIKE, List.of(left), pattern.toString(), 0L);
    }

    private SelectorTerm sum() {
        SelectorTerm left = product();
        while (true) {
            if (tokens.accept("+")) {
                left = calculate(Op.ADD, left, product());
            } else if (tokens.accept("-")) {
                left = calculate(Op.SUBTRACT, left, product());
            } else {
                return left;
            }
        }
    }

    private SelectorTerm product() {
        SelectorTerm left = signed();
        while (true) {
            if (tokens.accept("*")) {
                left = calculate(Op.MULTIPLY, left, signed());
            } else if (tokens.accept("/")) {
                left = calculate(Op.DIVIDE, left, signed());
            } else {
                return left;
            }
        }
    }

    private SelectorTerm signed() {
        if (tokens.accept("-")) {
            return tokens.kind() == Kind.NUMBER
                    ? number("-")
                    : calculate(Op.MULTIPLY, SelectorTerm.ofNumber(-1L), nested(this::signed));
        }
        return tokens.accept("+") ? calculate(Op.MULTIPLY, SelectorTerm.ofNumber(1L), nested(this::signed)) : primary();
    }

    private SelectorTerm calculate(Op op, SelectorTerm left, SelectorTerm right) {
        if (Stream.of(left, right).anyMatch(term -> term.type() == Type.CONDITION || term.type() == Type.TEXT)) {
            throw tokens.error("the arithmetic before this needs numbers or headers");
        }
        return SelectorTerm.of(op, left, right);
    }

    private SelectorTerm primary() {
        int at = tokens.start();
        if (tokens.accept("(")) {
            descend(PARENTHESES_LEVELS);
            SelectorTerm inner = or();
            tokens.expect(")");
            nesting -= PARENTHESES_LEVELS;
            return inner;
        } else if (tokens.accept("TRUE")) {
            return SelectorTerm.of(Op.TRUE);
        } else if (tokens.accept("FALSE")) {
            return SelectorTerm.of(Op.FALSE);
        } else if (tokens.accept("NULL")) {
            throw tokens.error(at, "write IS NULL or IS NOT NULL");
        } else if (tokens.accept("XPATH")) {
            String path = text();
            paths.add(XpathParser.parse(path));
            return SelectorTerm.ofText(Op.XPATH, path);
        }
        return switch (tokens.kind()) {
            case NAME -> field(tokens.take());
            case TEXT -> SelectorTerm.ofText(Op.TEXT, tokens.take());
            case NUMBER -> number("");
            case SYMBOL, END -> throw tokens.error("expected a header, a number or a text in single quotes");
        };
    }

    private static SelectorTerm field(String name) {
        return switch (name) {
            case "JMSPriority" -> SelectorTerm.of(Op.PRIORITY);
            case "JMSTimestamp" -> SelectorTerm.of(Op.TIMESTAMP);
            default -> SelectorTerm.ofText(Op.FIELD, name);
        };
    }

    private SelectorTerm number(String sign) {
        int at = tokens.start();
        Number number = SelectorNumbers.parse(sign + tokens.take());
        if (number == null) {
            throw tokens.error(at, "a number must fit a double and " + SelectorNumbers.MAX_CHARS + " characters");
        }
        return SelectorTerm.ofNumber(number);
    }

    private String text() {
        if (tokens.kind() != Kind.TEXT) {
            throw tokens.error("expected a text in single quotes");
        }
        return tokens.take();
    }

    private SelectorTerm condition(SelectorTerm term) {
        if (term.type() == Type.NUMBER || term.type() == Type.TEXT) {
            throw tokens.error("the value before this is not a condition; compare it with something");
        }
        return term;
    }
}
