using Mono.Cecil;

namespace OrleansMl.Architecture.Tests;

/// <summary>Reads from an assembly's metadata and IL which types each of its types names.</summary>
internal static class TypeDependencies
{
    /// <summary>Lists each pair once. A nested type, such as a lambda's closure, counts as its outermost type.</summary>
    public static List<(TypeName From, TypeName To)> Of(string assemblyPath)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(Path.GetDirectoryName(assemblyPath));
        using var module = ModuleDefinition.ReadModule(
            assemblyPath,
            new ReaderParameters { AssemblyResolver = resolver }
        );
        return
        [
            .. module
                .GetTypes()
                .SelectMany(type =>
                    NamedBy(type).SelectMany(Unwrap).Select(named => (NameOf(type), NameOf(named)))
                )
                .Distinct(),
        ];
    }

    private static IEnumerable<TypeReference?> NamedBy(TypeDefinition type) =>
        [
            type.BaseType,
            .. type.Interfaces.Select(each => each.InterfaceType),
            .. ConstraintsOf(type),
            .. AttributesOf(type),
            .. type.Fields.SelectMany(field => AttributesOf(field).Append(field.FieldType)),
            .. type.Properties.SelectMany(AttributesOf),
            .. type.Methods.SelectMany(NamedBy),
        ];

    private static IEnumerable<TypeReference?> NamedBy(MethodDefinition method) =>
        [
            .. ConstraintsOf(method),
            .. AttributesOf(method),
            .. method.Parameters.SelectMany(AttributesOf),
            .. method.Parameters.Select(parameter => parameter.ParameterType),
            method.ReturnType,
            .. method.Body?.Variables.Select(variable => variable.VariableType) ?? [],
            .. method.Body?.ExceptionHandlers.Select(handler => handler.CatchType) ?? [],
            .. method.Body?.Instructions.SelectMany(each => OperandTypes(each.Operand)) ?? [],
        ];

    private static IEnumerable<TypeReference?> OperandTypes(object? operand) =>
        operand switch
        {
            TypeReference type => [type],
            GenericInstanceMethod method => [method.DeclaringType, .. method.GenericArguments],
            MemberReference member => [member.DeclaringType],
            _ => [],
        };

    private static IEnumerable<TypeReference?> ConstraintsOf(IGenericParameterProvider owner) =>
        owner
            .GenericParameters.SelectMany(parameter => parameter.Constraints)
            .Select(constraint => constraint.ConstraintType);

    /// <summary>Returns the attributes' types, and the types that they get with <c>typeof</c>.</summary>
    private static IEnumerable<TypeReference?> AttributesOf(ICustomAttributeProvider owner) =>
        owner.CustomAttributes.SelectMany(attribute =>
            attribute.Constructor.Parameters.Any(each => each.ParameterType.Name is nameof(Type))
                ? attribute
                    .ConstructorArguments.Select(argument => argument.Value as TypeReference)
                    .Append(attribute.AttributeType)
                : [attribute.AttributeType]
        );

    private static IEnumerable<TypeReference> Unwrap(TypeReference? type) =>
        type switch
        {
            null or GenericParameter or FunctionPointerType => [],
            GenericInstanceType generic =>
            [
                generic.ElementType,
                .. generic.GenericArguments.SelectMany(Unwrap),
            ],
            TypeSpecification wrapper => Unwrap(wrapper.ElementType),
            _ => [type],
        };

    private static TypeName NameOf(TypeReference type) =>
        type.DeclaringType is { } outer ? NameOf(outer) : new(type.Namespace, type.Name);

    internal readonly record struct TypeName(string Namespace, string Name);
}
