package io.sluice.queuegroups.shard.xml;

import io.sluice.protocol.SelectorNumbers;
import io.sluice.protocol.XpathTerm;
import io.sluice.protocol.XpathTerm.Op;
import io.sluice.queuegroups.shard.xml.XmlDocument.XmlNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Evaluates XPaths on one document. Once its steps have run out, every loop ends and the results mean nothing. */
final class XpathEvaluator {
    private static final int MAX_STEPS = 2_000_000;
    private static final int TERM_STEPS = 4;

    private final XmlDocument document;
    private long steps;

    XpathEvaluator(XmlDocument document) {
        this.document = document;
    }

    boolean isOverrun() {
        return steps > MAX_STEPS;
    }

    private boolean spend(long count) {
        steps += count;
        return !isOverrun();
    }

    boolean holds(XpathTerm term) {
        return holds(term, document.node(0));
    }

    private boolean holds(XpathTerm term, XmlNode node) {
        return spend(TERM_STEPS)
                && switch (term.op()) {
                    case OR -> holds(term.operand(0), node) || holds(term.operand(1), node);
                    case AND -> holds(term.operand(0), node) && holds(term.operand(1), node);
                    case NOT -> !holds(term.operand(0), node);
                    case COMPARE -> compare(term, node);
                    case CONTAINS -> contains(firstValue(term.operand(0), node), term.text());
                    case STARTS_WITH -> firstValue(term.operand(0), node).startsWith(term.text());
                    default -> !select(term, node).isEmpty();
                };
    }

    private boolean contains(String text, String part) {
        int at = part.isEmpty() ? 0 : text.indexOf(part.charAt(0));
        while (at >= 0 && !text.startsWith(part, at) && spend(1 + part.length() / 8)) {
            at = text.indexOf(part.charAt(0), at + 1);
        }
        return at >= 0;
    }

    private boolean compare(XpathTerm term, XmlNode node) {
        XpathTerm left = term.operand(0);
        XpathTerm literal = term.operand(1);
        String operator = term.text();
        double number = number(literal.text());
        if (left.op() == Op.COUNT) {
            return compare(select(left.operand(0), node).size(), operator, number);
        }
        boolean asText = literal.op() == Op.STRING && (operator.equals("=") || operator.equals("!="));
        return select(left, node).stream()
                .map(this::value)
                .anyMatch(value -> asText
                        ? value.equals(literal.text()) == operator.equals("=")
                        : compare(number(value), operator, number));
    }

    private static boolean compare(double left, String operator, double right) {
        return switch (operator) {
            case "=" -> left == right;
            case "!=" -> left != right;
            case "<" -> left < right;
            case "<=" -> left <= right;
            case ">" -> left > right;
            default -> left >= right;
        };
    }

    private double number(String text) {
        Number number =
                spend(Math.min(text.length(), SelectorNumbers.MAX_CHARS)) ? SelectorNumbers.parse(text.trim()) : null;
        return number == null ? Double.NaN : number.doubleValue();
    }

    private String firstValue(XpathTerm path, XmlNode node) {
        List<XmlNode> found = select(path, node);
        return found.isEmpty() ? "" : value(found.get(0));
    }

    private String value(XmlNode node) {
        StringBuilder value = new StringBuilder();
        for (int i = node.index;
                i < node.end && spend(1 + document.node(i).value.length() / 8);
                i++) {
            if (i == node.index || document.node(i).kind == Op.TEXT) {
                value.append(document.node(i).value);
            }
        }
        return value.toString();
    }

    /** In document order, each node once. */
    private List<XmlNode> select(XpathTerm path, XmlNode from) {
        List<XmlNode> nodes = List.of(from);
        for (XpathTerm step : path.operands()) {
            if (!spend(TERM_STEPS)) {
                return List.of();
            }
            nodes = switch (step.op()) {
                case ROOT -> List.of(document.node(0));
                case SELF -> nodes;
                case DESCENDANTS -> withDescendants(nodes);
                default -> children(step, nodes);
            };
        }
        return nodes;
    }

    private List<XmlNode> withDescendants(List<XmlNode> nodes) {
        List<XmlNode> found = new ArrayList<>();
        int next = 0;
        for (XmlNode node : nodes) {
            for (next = Math.max(next, node.index); next < node.end && spend(1); next++) {
                if (next == node.index || document.node(next).kind != Op.ATTRIBUTE) {
                    found.add(document.node(next));
                }
            }
        }
        return found;
    }

    private List<XmlNode> children(XpathTerm step, List<XmlNode> parents) {
        List<XmlNode> found = new ArrayList<>();
        for (XmlNode parent : parents) {
            int[] positions = new int[step.operands().size()];
            for (int i = parent.index + 1; i < parent.end && spend(2); i = document.node(i).end) {
                if (passes(step, document.node(i), positions)) {
                    found.add(document.node(i));
                }
            }
        }
        found.sort(Comparator.comparingInt(node -> node.index));
        return found;
    }

    /** @param positions for each predicate, how many siblings have reached it */
    private boolean passes(XpathTerm step, XmlNode node, int[] positions) {
        boolean passes = node.kind == step.op()
                && (step.text().equals("*") || step.text().equals(node.name));
        for (int i = 0; passes && i < positions.length; i++) {
            XpathTerm predicate = step.operand(i);
            positions[i]++;
            passes = predicate.op() == Op.NUMBER ? positions[i] == number(predicate.text()) : holds(predicate, node);
        }
        return passes;
    }
}
