package io.concordat.release;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** A POM as it is written. Properties are not replaced, and only the coordinates are inherited. */
record Pom(Node project) {
    static Pom parse(byte[] xml) throws IOException {
        try {
            return new Pom(DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new ByteArrayInputStream(xml))
                    .getDocumentElement());
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("a POM is not well-formed: " + e.getMessage(), e);
        }
    }

    /** The texts that are not blank, of the elements that an XPath below {@code project} selects. */
    List<String> texts(String path) {
        try {
            NodeList found =
                    (NodeList) XPathFactory.newInstance().newXPath().evaluate(path, project, XPathConstants.NODESET);
            return IntStream.range(0, found.getLength())
                    .mapToObj(i -> found.item(i).getTextContent().strip())
                    .filter(text -> !text.isEmpty())
                    .toList();
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException(path, e);
        }
    }

    /** The first of {@link #texts}, or the empty string. */
    String text(String path) {
        return texts(path).stream().findFirst().orElse("");
    }

    String groupId() {
        return inherited("groupId");
    }

    String version() {
        return inherited("version");
    }

    private String inherited(String name) {
        return text(name).isEmpty() ? text("parent/" + name) : text(name);
    }

    /** The path of its files in a repository, without classifier and extension. */
    String stem() {
        return stemOf(text("artifactId"));
    }

    /** The same for another artifact of its group and version. */
    String stemOf(String artifactId) {
        return String.join("/", groupId().replace('.', '/'), artifactId, version(), artifactId + "-" + version());
    }

    /** What follows the {@link #stem} in the names of the jars that Central demands. */
    List<String> jarEndings() {
        return text("packaging").equals("pom") ? List.of() : List.of(".jar", "-sources.jar", "-javadoc.jar");
    }
}
