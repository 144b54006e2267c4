using System.Reflection;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Rows;

/// <summary>A property or field of an application's class, seen as a column.</summary>
/// <param name="Column">The member's name, unless <c>[JsonPropertyName]</c> renames it.</param>
/// <param name="Type">The member's type, without <see cref="Nullable{T}"/>.</param>
internal sealed record RowMember(
    string Column,
    MemberInfo Member,
    Type Type,
    Func<object, object?> Get
)
{
    /// <summary>The column type that the member's type declares; null for lists, related entities and other objects.</summary>
    public ColumnKind? Kind { get; } = KindOf(Type);

    /// <summary>The qualified name, for messages.</summary>
    public string Place => $"{Member.DeclaringType!.Name}.{Member.Name}";

    /// <summary>Whether the member identifies its row, by Entity Framework's conventions.</summary>
    public bool IsKey =>
        Member.Name.Equals("Id", StringComparison.OrdinalIgnoreCase)
        || Member.Name.Equals($"{Member.DeclaringType!.Name}Id", StringComparison.OrdinalIgnoreCase)
        || Member.IsDefined(typeof(System.ComponentModel.DataAnnotations.KeyAttribute));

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
                _ when type == typeof(Half) => ColumnKind.Number,
                _ when type == typeof(Guid) => ColumnKind.Text,
                _ when type == typeof(DateTimeOffset) || type == typeof(DateOnly) =>
                    ColumnKind.Date,
                _ when type == typeof(float[])
                        || type == typeof(double[])
                        || type == typeof(ReadOnlyMemory<float>) => ColumnKind.Vector,
                _ => null,
            };
}
