package io.sluice.queuegroups.shard.xml;

import io.sluice.protocol.XpathTerm.Op;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** The nodes of an XML body in document order, as a SAX parser reports them. Names lose their prefixes. */
final class XmlDocument extends DefaultHandler {
    private static final int MAX_DEPTH = 64;

    private final List<XmlNode> nodes = new ArrayList<>();
    private final ArrayDeque<XmlNode> open = new ArrayDeque<>();
    private final StringBuilder text = new StringBuilder();

    /** A node. Its attributes and descendants follow it, up to {@code end}. */
    static final class XmlNode {
        final Op kind;
        final String name;
        final String value;
        final int index;
        int end;

        private XmlNode(Op kind, String name, String value, int index) {
            this.kind = kind;
            this.name = name.substring(name.indexOf(':') + 1);
            this.value = value;
            this.index = index;
            this.end = index + 1;
        }
    }

    /** @param index 0 for the root */
    XmlNode node(int index) {
        return nodes.get(index);
    }

    private XmlNode add(Op kind, String name, String value) {
        XmlNode node = new XmlNode(kind, name, value, nodes.size());
        nodes.add(node);
        return node;
    }

    @Override
    public void startDocument() {
        open.push(add(Op.ROOT, "", ""));
    }

    @Override
    public void endDocument() {
        open.pop().end = nodes.size();
    }

    @Override
    public void startElement(String uri, String localName, String name, Attributes attributes) throws SAXException {
        if (open.size() > MAX_DEPTH) {
            throw new SAXException("more than " + MAX_DEPTH + " levels");
        }
        endText();
        open.push(add(Op.ELEMENT, name, ""));
        for (int i = 0; i < attributes.getLength(); i++) {
            String attribute = attributes.getQName(i);
            if (!attribute.equals("xmlns") && !attribute.startsWith("xmlns:")) {
                add(Op.ATTRIBUTE, attribute, attributes.getValue(i));
            }
        }
    }

    @Override
    public void endElement(String uri, String localName, String name) {
        endText();
        open.pop().end = nodes.size();
    }

    @Override
    public void characters(char[] characters, int start, int length) {
        text.append(characters, start, length);
    }

    private void endText() {
        if (!text.isEmpty()) {
            add(Op.TEXT, "", text.toString());
            text.setLength(0);
        }
    }
}
