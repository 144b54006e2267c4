using System.Reflection;

namespace OrleansMl.Client.Rows;

/// <summary>Reads attributes by name, so that the client depends on neither ML.NET nor Entity Framework.</summary>
internal static class Annotations
{
    public const string ColumnName = "ColumnNameAttribute";
    public const string ComplexType = "ComplexTypeAttribute";
    public const string ForeignKey = "ForeignKeyAttribute";
    public const string Key = "System.ComponentModel.DataAnnotations.KeyAttribute";
    public const string KeyType = "KeyTypeAttribute";
    public const string LoadColumn = "LoadColumnAttribute";
    public const string NoColumn = "NoColumnAttribute";
    public const string NotMapped = "NotMappedAttribute";
    public const string Owned = "OwnedAttribute";
    public const string PrimaryKey = "PrimaryKeyAttribute";
    public const string RenamedFrom = "OrleansMl.Client.Typed.RenamedFromAttribute";
    public const string VectorType = "VectorTypeAttribute";

    public static bool Has(this MemberInfo member, string attribute) =>
        Find(member, attribute) is not null;

    /// <summary>Returns an attribute's constructor arguments of one type, including those of a <c>params</c> array.</summary>
    public static IEnumerable<T> ArgumentsOf<T>(this MemberInfo member, string attribute) =>
        (Find(member, attribute)?.ConstructorArguments ?? [])
            .SelectMany(argument =>
                argument.Value as IEnumerable<CustomAttributeTypedArgument> ?? [argument]
            )
            .Select(argument => argument.Value)
            .OfType<T>();

    private static CustomAttributeData? Find(MemberInfo member, string attribute) =>
        member.CustomAttributes.FirstOrDefault(data =>
            data.AttributeType.Name == attribute || data.AttributeType.FullName == attribute
        ) ?? (BaseOf(member) is { } inherited ? Find(inherited, attribute) : null);

    private static MemberInfo? BaseOf(MemberInfo member) =>
        member switch
        {
            Type type => type.BaseType,
            PropertyInfo { GetMethod.IsVirtual: true } => member
                .DeclaringType!.BaseType?.GetMember(member.Name)
                .FirstOrDefault(),
            _ => null,
        };
}
