/** Codecs for records. A module opens the package of its records to {@code com.fasterxml.jackson.databind}. */
module io.concordat.records {
    requires transitive io.concordat.core;
    requires com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.dataformat.cbor;

    exports io.concordat.records;
}
