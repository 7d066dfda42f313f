package io.concordat.acceptance.bugs;

/** A test method, with the qualified name of the class that runs it. */
record NamedTest(String module, String type, String method) {
    String selector() {
        return type + "#" + method;
    }

    String shortName() {
        return type.substring(type.lastIndexOf('.') + 1) + "." + method;
    }
}
