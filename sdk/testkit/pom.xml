<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>testkit</artifactId>
  <description>A broker inside a unit test</description>
  <properties>
    <!-- Otherwise a second build shades the shaded jar. -->
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <artifact.sourcepath>sdk/testkit/src/main/java</artifact.sourcepath>
    <forkCount>2</forkCount>
    <prelink.phase>package</prelink.phase>
    <artifact.phase>verify</artifact.phase>
    <artifact.install.phase>install</artifact.install.phase>
  </properties>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>prelink</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- JNI binds these libraries to their package names, so they cannot be relocated. A client that compresses
         already depends on the codec that it needs. -->
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><optional>true</optional></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><optional>true</optional></dependency>
    <!-- For the JUnit extension, whose users already depend on JUnit. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- One jar with the whole broker. Third-party libraries are relocated to barnabas.shaded. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>true</createDependencyReducedPom>
              <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
              <artifactSet>
                <includes>
                  <include>dev.barnabas:*</include>
                  <include>org.pcollections:pcollections</include>
                  <include>com.google.re2j:re2j</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation><pattern>org.pcollections</pattern><shadedPattern>barnabas.shaded.pcollections</shadedPattern></relocation>
                <relocation><pattern>com.google.re2j</pattern><shadedPattern>barnabas.shaded.re2j</shadedPattern></relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries><Automatic-Module-Name>barnabas.testkit</Automatic-Module-Name></manifestEntries>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <!-- Child processes, which only the standalone process has. -->
                    <exclude>barnabas/process/*.class</exclude>
                    <!-- Balancing, which only the standalone process installs. -->
                    <exclude>barnabas/broker/Balancing.class</exclude>
                    <exclude>barnabas/broker/balance/**</exclude>
                    <!-- Code that only the commands use, mostly on a stopped node's files. -->
                    <exclude>barnabas/log/recovery/LogInspection*.class</exclude>
                    <exclude>barnabas/log/recovery/ExpectedRecovery*.class</exclude>
                    <exclude>barnabas/log/recovery/SmallLogFolders*.class</exclude>
                    <exclude>barnabas/quorum/Survivor*.class</exclude>
                    <exclude>barnabas/quorum/StoredEntries*.class</exclude>
                    <exclude>barnabas/metadata/QuorumRecovery*.class</exclude>
                    <exclude>barnabas/metadata/image/StoredImage*.class</exclude>
                    <exclude>barnabas/security/pki/AuthorityFolder*.class</exclude>
                    <exclude>**/module-info.class</exclude>
                    <exclude>%regex[barnabas/(?!testkit|client).*/package-info.class]</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- After the shade plugin, whose jar it links. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
