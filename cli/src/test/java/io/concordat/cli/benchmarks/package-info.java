/** The hot pieces alone, under JMH; {@code checks/benchmark/README.md} says how to run them. */
package io.concordat.cli.benchmarks;
