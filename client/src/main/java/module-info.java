/** Sessions, leader finding, retries and quorums of replies, over any transport. */
module io.concordat.client {
    requires transitive io.concordat.core;
    requires com.google.protobuf;

    exports io.concordat.client;
}
