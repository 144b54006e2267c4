using System.Reflection;
using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Rows;

/// <summary>A property or field of an application's class, seen as a column.</summary>
/// <param name="Column">The member's name, unless <c>[RenamedFrom]</c> or <c>[JsonPropertyName]</c> gives another. In an owned type, it has a prefix, as in <c>To_Country</c>.</param>
/// <param name="Owner">The row's type, or the owned type that has the member.</param>
/// <param name="Type">The member's type, without <see cref="Nullable{T}"/>.</param>
internal sealed record RowMember(
    string Column,
    Type Owner,
    MemberInfo Member,
    Type Type,
    Func<object, object?> Get
)
{
    /// <summary>The column type that the member's type declares; null for lists, related entities and other objects.</summary>
    public ColumnKind? Kind { get; init; } =
        KindOf(Type) ?? (IsVector(Member, Type) ? ColumnKind.Vector : null);

    /// <summary>The member that holds this member's owned object; null for a member of the row itself.</summary>
    public RowMember? Parent { get; init; }

    /// <summary>The name in ML.NET's <c>[ColumnName]</c>. It does not replace <see cref="Column"/>, by which stored models and events know the member.</summary>
    public string? Alias { get; init; } =
        Member.ArgumentsOf<string>(Annotations.ColumnName).FirstOrDefault();

    /// <summary>The number of elements that <c>[VectorType]</c> declares, or 0.</summary>
    public int VectorLength { get; } =
        Member.ArgumentsOf<int>(Annotations.VectorType).DefaultIfEmpty().Aggregate((a, b) => a * b);

    /// <summary>The version of a label's meaning; null for other members, and for a label whose caller takes any version.</summary>
    public int? LabelVersion { get; init; }

    /// <summary>The members that lead from the row to this one, which is the last.</summary>
    public IEnumerable<RowMember> Path => Parent?.Path.Append(this) ?? [this];

    /// <summary>The name in C#, such as <c>To.Country</c>.</summary>
    public string Name => Parent is null ? Member.Name : $"{Parent.Name}.{Member.Name}";

    /// <summary>The qualified name, for messages.</summary>
    public string Place => $"{Parent?.Place ?? Member.DeclaringType!.Name}.{Member.Name}";

    public bool CanWrite => Member is not PropertyInfo { CanWrite: false };

    /// <summary>Whether the member is a property with neither a setter nor a generated backing field.</summary>
    public bool IsComputed =>
        Member is PropertyInfo { CanWrite: false, GetMethod: { } getter }
        && !getter.IsDefined(typeof(CompilerGeneratedAttribute));

    /// <summary>Whether the member is a column only after a conversion. A model may not need such a member, so it must not fail a call.</summary>
    public bool IsConverted => Parent is not null || IsTime(Type) || KindOf(Type) != Kind;

    /// <summary>The attribute that keeps the member or its owned object out of training, or null.</summary>
    public string? ExcludedBy =>
        Member.Has(Annotations.NoColumn) ? "[NoColumn]"
        : Member.Has(Annotations.NotMapped) && !IsMlNetColumn ? "[NotMapped]"
        : Parent?.ExcludedBy;

    // An entity may have a property only for ML.NET, such as a float in place of a decimal.
    private bool IsMlNetColumn =>
        Alias is not null
        || Member.Has(Annotations.LoadColumn)
        || Member.Has(Annotations.VectorType)
        || Member.Has(Annotations.KeyType);

    public static bool IsTime(Type type) => type == typeof(TimeSpan) || type == typeof(TimeOnly);

    public static ColumnKind? KindOf(Type type) =>
        type.IsEnum
            ? ColumnKind.Text
            : Type.GetTypeCode(type) switch
            {
                TypeCode.Boolean => ColumnKind.Boolean,
                TypeCode.String or TypeCode.Char => ColumnKind.Text,
                >= TypeCode.SByte and <= TypeCode.UInt64 => ColumnKind.Integer,
                TypeCode.Single or TypeCode.Double or TypeCode.Decimal => ColumnKind.Number,
                TypeCode.DateTime => ColumnKind.Date,
                _ when type == typeof(Half) || IsTime(type) => ColumnKind.Number,
                _ when type == typeof(Guid) => ColumnKind.Text,
                _ when type == typeof(DateTimeOffset) || type == typeof(DateOnly) =>
                    ColumnKind.Date,
                _ when type == typeof(float[])
                        || type == typeof(double[])
                        || type == typeof(ReadOnlyMemory<float>) => ColumnKind.Vector,
                _ => null,
            };

    private static bool IsVector(MemberInfo member, Type type)
    {
        var element =
            type.IsSZArray && member.Has(Annotations.VectorType) ? type.GetElementType()
            : type is { Namespace: "Microsoft.ML.Data", Name: "VBuffer`1" }
                ? type.GenericTypeArguments[0]
            : null;
        return element is not null
            && KindOf(element) is ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean;
    }
}
