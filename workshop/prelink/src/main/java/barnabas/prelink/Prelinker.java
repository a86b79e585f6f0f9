package barnabas.prelink;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.MethodParametersAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.LocalVariable;
import java.lang.classfile.instruction.LocalVariableType;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Replaces each `invokedynamic` that creates a lambda or implements a record method with a static
/// call of the same type: to the factory of a generated lambda class, or to a generated method in
/// the record. Type switches are widened to accept any object. Other call sites stay unchanged.
/// Classes lose the names and types of their local variables, and the parameter names of internal
/// methods, which keeps the jars small. They keep their line numbers.
final class Prelinker {
  /// No application compiles against these.
  private static final String BROKER_CLASSES =
      "barnabas/(broker|coordinator|host|link|log|metadata|quorum|replica)/.*";

  private final ClassFile classFile;
  private final Map<String, byte[]> made = new TreeMap<>();

  /// By the host of the nest, those that have joined it: a lambda's class calls private methods.
  private final Map<ClassDesc, List<ClassDesc>> joined = new HashMap<>();

  private int replaced;

  /// @param classFile knows the hierarchy of the classes to be linked
  Prelinker(ClassFile classFile) {
    this.classFile = classFile;
  }

  /// The result of prelinking.
  ///
  /// @param classes the changed and the generated classes, by internal name
  /// @param replaced the number of linked call sites
  /// @param made the number of generated classes
  record Linked(Map<String, byte[]> classes, int replaced, int made) {}

  /// Links these classes, which are all of their nests.
  ///
  /// @param classes by internal name
  Linked link(Map<String, byte[]> classes) {
    Map<String, byte[]> changed = new TreeMap<>();
    classes.forEach(
        (name, bytes) -> {
          int before = replaced;
          byte[] linked = linked(classFile.parse(withoutParameterNames(bytes)));
          if (replaced > before || linked.length < bytes.length) {
            changed.put(name, linked);
          }
        });
    joined.forEach(
        (host, members) -> {
          String name = internalName(host);
          byte[] bytes = changed.getOrDefault(name, classes.get(name));
          changed.put(name, joinedBy(classFile.parse(bytes), members));
        });
    changed.putAll(made);
    return new Linked(changed, replaced, made.size());
  }

  private byte[] linked(ClassModel model) {
    ClassDesc self = model.thisClass().asSymbol();
    ClassDesc host =
        model.findAttribute(Attributes.nestHost()).map(at -> at.nestHost().asSymbol()).orElse(self);
    Map<String, Consumer<ClassBuilder>> added = new LinkedHashMap<>();
    int[] lambdas = {0};
    CodeTransform sites =
        (code, element) -> {
          if (element instanceof LocalVariable || element instanceof LocalVariableType) {
            return;
          } else if (!(element instanceof InvokeDynamicInstruction site)) {
            code.with(element);
          } else if (LambdaClass.makes(site)) {
            ClassDesc name = ClassDesc.ofDescriptor(nested(self, lambdas[0]++));
            made.put(internalName(name), new LambdaClass(name, host, site).build(classFile));
            joined.computeIfAbsent(host, _ -> new ArrayList<>()).add(name);
            code.invokestatic(name, LambdaClass.FACTORY, site.typeSymbol());
            replaced++;
          } else if (RecordMethod.makes(site)) {
            RecordMethod method = new RecordMethod(self, site);
            added.put(method.name(), method::addTo);
            code.invokestatic(self, method.name(), site.typeSymbol());
            replaced++;
          } else if (TypeSwitch.isNarrow(site)) {
            TypeSwitch.widen(site, code);
            replaced++;
          } else {
            code.with(element);
          }
        };
    return classFile.transformClass(
        model,
        ClassTransform.transformingMethodBodies(sites)
            .andThen(
                ClassTransform.endHandler(
                    builder -> added.values().forEach(each -> each.accept(builder)))));
  }

  /// A pass of its own: in a chain, the filter would apply to the other transforms too.
  private byte[] withoutParameterNames(byte[] bytes) {
    return classFile.transformClass(
        classFile.parse(bytes),
        ClassTransform.transformingMethods(
            Prelinker::isInternal,
            MethodTransform.dropping(MethodParametersAttribute.class::isInstance)));
  }

  /// Reflection needs the parameters of constructors.
  private static boolean isInternal(MethodModel method) {
    String owner = method.parent().orElseThrow().thisClass().asInternalName();
    boolean callable = method.flags().has(AccessFlag.PUBLIC) && !owner.matches(BROKER_CLASSES);
    return !callable && !method.methodName().equalsString(ConstantDescs.INIT_NAME);
  }

  private byte[] joinedBy(ClassModel host, List<ClassDesc> members) {
    List<ClassDesc> all = new ArrayList<>();
    host.findAttribute(Attributes.nestMembers())
        .ifPresent(before -> before.nestMembers().forEach(each -> all.add(each.asSymbol())));
    all.addAll(members);
    return classFile.transformClass(
        host,
        ClassTransform.dropping(NestMembersAttribute.class::isInstance)
            .andThen(
                ClassTransform.endHandler(
                    builder -> builder.with(NestMembersAttribute.ofSymbols(all)))));
  }

  private static String nested(ClassDesc owner, int number) {
    String descriptor = owner.descriptorString();
    return descriptor.substring(0, descriptor.length() - 1) + "$$" + number + ";";
  }

  private static String internalName(ClassDesc name) {
    String descriptor = name.descriptorString();
    return descriptor.substring(1, descriptor.length() - 1);
  }
}
