package barnabas.prelink;

import static java.lang.constant.ConstantDescs.CD_Object;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DynamicCallSiteDesc;

/// Widens the call site of a type switch to take an `Object`. javac passes the selector's own type,
/// which Java releases before 23 cannot link.
final class TypeSwitch {
  private TypeSwitch() {}

  static boolean isNarrow(InvokeDynamicInstruction site) {
    return site.bootstrapMethod().methodName().equals("typeSwitch")
        && site.typeSymbol().parameterType(0).isClassOrInterface()
        && !site.typeSymbol().parameterType(0).equals(CD_Object);
  }

  static void widen(InvokeDynamicInstruction site, CodeBuilder code) {
    code.invokedynamic(
        DynamicCallSiteDesc.of(
            site.bootstrapMethod(),
            site.name().stringValue(),
            site.typeSymbol().changeParameterType(0, CD_Object),
            site.bootstrapArgs().toArray(ConstantDesc[]::new)));
  }
}
