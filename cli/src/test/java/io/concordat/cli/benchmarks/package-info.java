/** The hot pieces alone, under JMH; {@code benchmark/README.md} says how to run them and what they gave. */
package io.concordat.cli.benchmarks;
