using System.Buffers;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Rows;

/// <summary>The one definition of how an application's objects become rows: in imports, predictions, events and feature reads.</summary>
internal static class RowType
{
    private const int MaxDepth = 5;

    private static readonly ConditionalWeakTable<Type, List<RowMember>> Flattened = [];

    // Fields are included because a row type with public fields would otherwise lose those columns without notice.
    public static JsonSerializerOptions Json { get; } =
        new()
        {
            IncludeFields = true,
            NumberHandling =
                JsonNumberHandling.AllowNamedFloatingPointLiterals
                | JsonNumberHandling.AllowReadingFromString,
            Converters = { new JsonStringEnumConverter() },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { KeepColumns } },
        };

    /// <summary>Returns the readable members of a type; none for a dictionary.</summary>
    public static List<RowMember> MembersOf(Type type) =>
        [
            .. from property in Json.GetTypeInfo(type).Properties
            where property is { Get: not null, AttributeProvider: MemberInfo }
            select new RowMember(
                property.Name,
                type,
                (MemberInfo)property.AttributeProvider!,
                Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType,
                property.Get!
            ),
        ];

    /// <summary>Returns the readable members, with the members of each owned object in its place.</summary>
    public static IReadOnlyList<RowMember> FlatMembersOf(Type type) =>
        Flattened.GetValue(type, Flatten);

    /// <summary>Returns also the properties that JSON omits, which a model may still need as inputs.</summary>
    public static IEnumerable<RowMember> AllMembersOf(Type type) =>
        FlatMembersOf(type)
            .UnionBy(
                from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                where property.CanRead && property.GetIndexParameters().Length == 0
                select new RowMember(
                    property.Name,
                    type,
                    property,
                    Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType,
                    property.GetValue
                ),
                member => member.Name
            );

    /// <summary>Returns the members that can be columns of a table.</summary>
    /// <exception cref="InvalidInputException">There are none.</exception>
    public static List<RowMember> ColumnsOf(Type type) =>
        FlatMembersOf(type).Where(member => member.Kind is not null).ToList()
            is { Count: > 0 } columns
            ? columns
            : throw new InvalidInputException(
                $"{type.Name} has no public property that is a number, string, boolean, enum, date or Guid."
            );

    /// <summary>Returns the member that an expression such as <c>order => order.Late</c> selects.</summary>
    /// <exception cref="InvalidInputException">The expression selects anything else.</exception>
    public static RowMember Select(LambdaExpression selector)
    {
        ArgumentNullException.ThrowIfNull(selector);
        var type = selector.Parameters[0].Type;
        var body = selector.Body;
        if (
            body is UnaryExpression { NodeType: ExpressionType.Convert } boxed
            && boxed.Type == typeof(object)
        )
            body = boxed.Operand;

        var cast = body.NodeType is ExpressionType.Convert or ExpressionType.ConvertChecked
            ? (UnaryExpression)body
            : null;
        var name = NameOf(cast?.Operand ?? body);
        var member = FlatMembersOf(type)
            .SelectMany(each => each.Path)
            .FirstOrDefault(each => each.Name == name);
        return (member is null || cast is null ? member : Cast(member, cast))
            ?? throw new InvalidInputException(
                $"Expected a public property of {type.Name}, as in 'row => row.Name', got '{selector}'."
            );
    }

    /// <summary>Finds a column's member. An exact name wins over one that differs in letter case or separators, as <c>weight_kg</c> does.</summary>
    public static RowMember? Find(IReadOnlyList<RowMember> members, string column)
    {
        if (
            (
                members.FirstOrDefault(member => member.Column == column)
                ?? members.FirstOrDefault(member => member.Alias == column)
            ) is
            { } exact
        )
            return exact;

        List<RowMember> similar =
        [
            .. members.Where(member =>
                Fold(member.Column) == Fold(column) || Fold(member.Name) == Fold(column)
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
            JsonSerializer.Serialize(json, ToCell(column, column.Get(row)), Json);
        }

        json.WriteEndObject();
        json.Flush();
        return buffer.WrittenMemory;
    }

    /// <summary>Gives renamed properties their earlier columns.</summary>
    private static void KeepColumns(JsonTypeInfo type)
    {
        List<(JsonPropertyInfo Property, MemberInfo Member)> renamed = [];
        foreach (var property in type.Properties)
        {
            if (
                property.AttributeProvider is not MemberInfo member
                || !member.Has(Annotations.RenamedFrom)
            )
                continue;

            property.Name = member.ArgumentsOf<string>(Annotations.RenamedFrom).FirstOrDefault()
                ?? "";
            renamed.Add((property, member));
        }

        foreach (var (property, member) in renamed)
        {
            if (
                string.IsNullOrWhiteSpace(property.Name)
                || type.Properties.Count(other => other.Name == property.Name) > 1
            )
                throw new InvalidInputException(
                    $"[RenamedFrom] of {type.Type.Name}.{member.Name}: expected an earlier name that no other property has, got '{property.Name}'."
                );
        }
    }

    private static object? ToCell(RowMember column, object? value) =>
        value switch
        {
            null => null,
            Enum => Cells.ToText(value),
            _ when column.Kind is ColumnKind.Text => Cells.IsNaN(value)
                ? null
                : Cells.ToCategory(value),
            TimeSpan or TimeOnly => Cells.ToNumber(value),
            _ when column is { Kind: ColumnKind.Vector, IsConverted: true } => Cells.ToVector(
                value
            ),
            _ => value,
        };

    private static List<RowMember> Flatten(Type type)
    {
        var members = MembersOf(type);
        var taken = members.Select(member => Fold(member.Column)).ToHashSet();

        // A property such as ToCountry keeps its column, which To.Country would match too.
        return
        [
            .. members
                .SelectMany(Expand)
                .Select(member =>
                    member.Parent is null || taken.Add(Fold(member.Column))
                        ? member
                        : member with
                        {
                            Kind = null,
                        }
                ),
        ];
    }

    private static IEnumerable<RowMember> Expand(RowMember member)
    {
        if (
            member.IsComputed
            && (member.IsConverted || member.Kind is null)
            && !member.Type.IsArray
        )
            member = member with { Get = MissingIfUndefined(member.Get) };

        var isLeaf =
            member.Path.Count() == MaxDepth
            || member.Path.Any(step => step.Owner == member.Type)
            || !EntityConventions.IsOwned(member);
        if (isLeaf || MembersOf(member.Type) is not [_, ..] parts)
            return [member];

        return parts.SelectMany(part =>
            Expand(
                part with
                {
                    Column = $"{member.Column}_{part.Column}",
                    Parent = member,
                    Alias = null,
                    Get = row => member.Get(row) is { } owned ? part.Get(owned) : null,
                }
            )
        );
    }

    // A duration such as DeliveredAt.Value - OrderedAt is undefined for some rows.
    private static Func<object, object?> MissingIfUndefined(Func<object, object?> get) =>
        row =>
        {
            try
            {
                return get(row);
            }
            catch (Exception error)
                when (error
                        is InvalidOperationException
                            or NullReferenceException
                            or ArithmeticException
                            or ArgumentException
                            or NotSupportedException
                )
            {
                return null;
            }
        };

    private static string? NameOf(Expression? body) =>
        body switch
        {
            MemberExpression { Member.Name: "Value", Expression: { } inner }
                when Nullable.GetUnderlyingType(inner.Type) is not null => NameOf(inner),
            MemberExpression { Expression: ParameterExpression } access => access.Member.Name,
            MemberExpression access when NameOf(access.Expression) is { } owner =>
                $"{owner}.{access.Member.Name}",
            _ => null,
        };

    /// <returns>Null unless the cast converts between number types, or only adds or removes nullability.</returns>
    private static RowMember? Cast(RowMember member, UnaryExpression cast)
    {
        var type = Nullable.GetUnderlyingType(cast.Type) ?? cast.Type;
        var kind = RowMember.KindOf(type);
        if (type == member.Type)
            return member;
        if (
            (member.Kind, kind)
            is not
            (ColumnKind.Integer or ColumnKind.Number, ColumnKind.Integer or ColumnKind.Number)
        )
            return null;

        var boxed = Expression.Parameter(typeof(object));
        var converted = cast.Update(Expression.Convert(boxed, cast.Operand.Type));
        var convert = Expression
            .Lambda<Func<object, object>>(Expression.Convert(converted, typeof(object)), boxed)
            .Compile();
        return member with
        {
            Type = type,
            Kind = kind,
            Get = row =>
                member.Get(row) is { } value && !Cells.IsNaN(value) ? convert(value) : null,
        };
    }

    private static string Fold(string name) =>
        string.Concat(name.Where(letter => letter is not ('_' or '-' or ' '))).ToUpperInvariant();
}
