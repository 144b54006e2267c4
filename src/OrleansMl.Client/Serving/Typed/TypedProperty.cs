using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>A property mapped to a tensor.</summary>
/// <param name="Tensor">The tensor's name from the attribute, or null to use the property's name.</param>
/// <param name="Shape">The shape of one row from the attribute, if it has one.</param>
/// <param name="Datatype">The datatype of the property's elements.</param>
/// <param name="Value">The <see cref="TensorValue{TValue}"/> that converts the property's values.</param>
internal sealed record TypedProperty(
    MemberInfo Property,
    string? Tensor,
    long[]? Shape,
    string Datatype,
    object Value
)
{
    /// <summary>The property's qualified name, for error messages.</summary>
    public string Place => $"{Property.DeclaringType!.Name}.{Property.Name}";

    public Type Type => TypeOf(Property);

    /// <summary>Returns all mapped properties of a type, and the public fields that match a tensor.</summary>
    /// <exception cref="InvalidInputException">A property's type cannot be mapped to a tensor, or there are no properties.</exception>
    [RequiresDynamicCode("Constructs generic types from property types at run time.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    public static IReadOnlyList<TypedProperty> Of(Type type, IReadOnlyList<TensorSignature> tensors)
    {
        var found = new List<TypedProperty>();
        foreach (
            var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .Where(p => p.CanRead && p.GetIndexParameters().Length == 0)
        )
        {
            if (
                FindAttribute(property) is not { Ignore: true }
                && !property.Has(Annotations.NoColumn)
            )
                found.Add(Of(property, FindAttribute(property)?.Name));
        }

        found.AddRange(
            type.GetFields(BindingFlags.Public | BindingFlags.Instance)
                .Where(field =>
                    !field.IsInitOnly
                    && !field.Has(Annotations.NoColumn)
                    && TensorTypes.Of(field.FieldType) is not null
                )
                .Select(field => Of(field, tensor: null))
                .Where(field => field.Find(tensors) is not null)
        );
        return found.Count > 0
            ? found
            : throw new InvalidInputException(
                $"{type.Name} has no public property that maps to a tensor."
            );
    }

    /// <summary>Maps one property or field to a tensor.</summary>
    /// <exception cref="InvalidInputException">The member's type cannot be mapped.</exception>
    public static TypedProperty Of(MemberInfo member, string? tensor)
    {
        var (datatype, value) = TensorTypes.Of(TypeOf(member))
            ?? throw new InvalidInputException(
                $"{member.DeclaringType!.Name}.{member.Name} is {TypeOf(member).Name}, which can't be mapped to a tensor. Supported types are bool, numeric types, string, arrays of these types, Memory<T> and ReadOnlyMemory<T>. Numeric arrays may be multidimensional. To exclude the property, use [Tensor(Ignore = true)]."
            );
        return new TypedProperty(member, tensor, FindAttribute(member)?.Shape, datatype, value);
    }

    public static TensorAttribute? FindAttribute(MemberInfo member) =>
        member.GetCustomAttribute<TensorAttribute>() ?? OnParameter(member);

    /// <summary>Returns the property as one that holds a file, if it is a byte array and its input has the datatype BYTES.</summary>
    public TypedProperty ForInputs(IReadOnlyList<TensorSignature> inputs) =>
        Type == typeof(byte[]) && Find(inputs) is { Datatype: "BYTES" }
            ? this with
            {
                Datatype = "BYTES",
                Value = FileValue.Instance,
            }
            : this;

    /// <summary>Finds the tensor to which this property maps.</summary>
    /// <param name="tensors">The model's inputs or outputs.</param>
    /// <param name="kind">The noun for a tensor in error messages: input or output.</param>
    /// <param name="verb">The verb that introduces the model's tensors in error messages.</param>
    /// <exception cref="InvalidInputException">No tensor has the property's name, or the tensor has a different type.</exception>
    public TensorSignature Fit(
        ModelDescription model,
        IReadOnlyList<TensorSignature> tensors,
        string kind,
        string verb
    )
    {
        var name = Invariant($"'{model.Model}@{model.Version}'");
        var tensor = Find(tensors)
            ?? throw new InvalidInputException(
                $"The model {name} has no {kind} '{Tensor ?? Property.Name}'. The model {verb} these tensors: {ModelText.Of(tensors)}. Map the property {Place} to another tensor with [Tensor(\"…\")], or exclude the property with [Tensor(Ignore = true)]."
            );
        return tensor.Datatype == Datatype
            ? tensor
            : throw new InvalidInputException(
                $"The property {Place} has the type {Type.Name} ({Datatype}), which does not match the {kind} {ModelText.Of(tensor)} of the model {name}. The .NET type that matches the model's tensor is {TensorTypes.ElementOf(tensor.Datatype)?.Name ?? "not defined"}."
            );
    }

    private TensorSignature? Find(IReadOnlyList<TensorSignature> tensors) =>
        Tensor is not null
            ? tensors.FirstOrDefault(t => t.Name == Tensor)
            : tensors.FirstOrDefault(t =>
                Property.ArgumentsOf<string>(Annotations.ColumnName).Contains(t.Name)
            )
                ?? tensors.FirstOrDefault(t => t.Name == Property.Name)
                ?? tensors.FirstOrDefault(t =>
                    string.Equals(t.Name, Property.Name, StringComparison.OrdinalIgnoreCase)
                );

    private static Type TypeOf(MemberInfo member) =>
        (member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType;

    // On a positional record, an attribute targets the constructor parameter by default.
    [RequiresUnreferencedCode("Reads a type's constructors.")]
    private static TensorAttribute? OnParameter(MemberInfo property) =>
        property
            .DeclaringType!.GetConstructors()
            .SelectMany(c => c.GetParameters())
            .FirstOrDefault(p => p.Name == property.Name && p.ParameterType == TypeOf(property))
            ?.GetCustomAttribute<TensorAttribute>();
}
