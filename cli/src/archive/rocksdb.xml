<?xml version="1.0" encoding="UTF-8"?>
<!-- RocksDB's jar with the native libraries for Linux and macOS on x86-64 and ARM64. The others are 50 MB. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>rocksdb</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <includes>
        <include>org.rocksdb:rocksdbjni</include>
      </includes>
      <useProjectArtifact>false</useProjectArtifact>
      <unpack>true</unpack>
      <unpackOptions>
        <includes>
          <include>META-INF/**</include>
          <include>org/**</include>
          <include>librocksdbjni-linux64*</include>
          <include>librocksdbjni-linux-aarch64*</include>
          <include>librocksdbjni-osx-*</include>
        </includes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
