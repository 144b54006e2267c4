using System.Buffers;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Rows;

/// <summary>The one definition of how an application's objects become rows: in imports, predictions, events and feature reads.</summary>
internal static class RowType
{
    // Fields are included because a row type with public fields would otherwise lose those columns without notice.
    public static JsonSerializerOptions Json { get; } =
        new()
        {
            IncludeFields = true,
            NumberHandling =
                JsonNumberHandling.AllowNamedFloatingPointLiterals
                | JsonNumberHandling.AllowReadingFromString,
            Converters = { new JsonStringEnumConverter() },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        };

    /// <summary>Returns the readable members of a type; none for a dictionary.</summary>
    public static List<RowMember> MembersOf(Type type) =>
        [
            .. from property in Json.GetTypeInfo(type).Properties
            where property is { Get: not null, AttributeProvider: MemberInfo }
            select new RowMember(
                property.Name,
                (MemberInfo)property.AttributeProvider!,
                Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType,
                property.Get!
            ),
        ];

    /// <summary>Returns also the properties that JSON omits, which a model may still need as inputs.</summary>
    public static IEnumerable<RowMember> AllMembersOf(Type type) =>
        MembersOf(type)
            .UnionBy(
                from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                where property.CanRead && property.GetIndexParameters().Length == 0
                select new RowMember(
                    property.Name,
                    property,
                    Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType,
                    property.GetValue
                ),
                member => member.Member.Name
            );

    /// <summary>Returns the members that can be columns of a table.</summary>
    /// <exception cref="InvalidInputException">There are none.</exception>
    public static List<RowMember> ColumnsOf(Type type) =>
        MembersOf(type).FindAll(member => member.Kind is not null) is { Count: > 0 } columns
            ? columns
            : throw new InvalidInputException(
                $"{type.Name} has no public property that is a number, string, boolean, enum, date or Guid."
            );

    /// <summary>Returns the member that an expression such as <c>order => order.Late</c> selects.</summary>
    /// <exception cref="InvalidInputException">The expression selects anything else.</exception>
    public static RowMember Select(LambdaExpression selector)
    {
        ArgumentNullException.ThrowIfNull(selector);
        var (body, type) = (selector.Body, selector.Parameters[0].Type);
        if (
            body is UnaryExpression { NodeType: ExpressionType.Convert } boxed
            && boxed.Type == typeof(object)
        )
            body = boxed.Operand;
        if (
            body is MemberExpression { Member.Name: "Value", Expression: { } inner }
            && Nullable.GetUnderlyingType(inner.Type) is not null
        )
            body = inner;

        var name = body is MemberExpression { Expression: ParameterExpression } access
            ? access.Member.Name
            : null;
        return MembersOf(type).Find(member => member.Member.Name == name)
            ?? throw new InvalidInputException(
                $"Expected a public property of {type.Name}, as in 'row => row.Name', got '{selector}'."
            );
    }

    /// <summary>Finds a column's member. An exact name wins over one that differs in letter case or separators, as <c>weight_kg</c> does.</summary>
    public static RowMember? Find(IReadOnlyList<RowMember> members, string column)
    {
        if (members.FirstOrDefault(member => member.Column == column) is { } exact)
            return exact;

        List<RowMember> similar =
        [
            .. members.Where(member =>
                Fold(member.Column) == Fold(column) || Fold(member.Member.Name) == Fold(column)
            ),
        ];
        return similar.Count <= 1
            ? similar.FirstOrDefault()
            : throw new InvalidInputException(
                $"Both {similar[0].Place} and {similar[1].Place} match '{column}'. Give one of them exactly that name."
            );
    }

    /// <summary>Writes some members of a row as a JSON object. Related entities are never visited, so they may form cycles.</summary>
    public static ReadOnlyMemory<byte> Write(object? row, IReadOnlyList<RowMember> columns)
    {
        if (row is null)
            throw new InvalidInputException("Expected a row, got null.");

        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        foreach (var column in columns)
        {
            json.WritePropertyName(column.Column);
            var value = column.Get(row);
            JsonSerializer.Serialize(json, value is Enum ? Cells.ToText(value) : value, Json);
        }

        json.WriteEndObject();
        json.Flush();
        return buffer.WrittenMemory;
    }

    private static string Fold(string name) =>
        string.Concat(name.Where(letter => letter is not ('_' or '-' or ' '))).ToUpperInvariant();
}
