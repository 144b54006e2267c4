using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Typed.Erasure;

/// <summary>Turns a property and its value into the request that erases a person.</summary>
internal static class PersonRequests
{
    private const string Id = "Id";

    /// <exception cref="InvalidInputException">The value is no identifier, or the property's name does not say whose it is.</exception>
    public static ErasureRequest Create(RowMember property, object value, ErasureRequest options)
    {
        if (RowMember.KindOf(value.GetType()) is not (ColumnKind.Text or ColumnKind.Integer))
            throw new InvalidInputException(
                $"Expected the value of {property.Place} as a string, an integer or a Guid, got a {value.GetType().Name}."
            );

        // All people without an ID share these.
        if (value.Equals(Guid.Empty) || value is "")
            throw new InvalidInputException(
                $"Expected a value of {property.Place}, got an empty one."
            );

        // No other entity has the same Guid, so it is the person's under any name.
        var isUnique = value is Guid;
        return options with
        {
            Id = ChooseId(options),
            Columns = NamesOf(property, isUnique, options.Columns)
                .Union(options.Columns, StringComparer.Ordinal)
                .ToArray(),
            Values = options.Values.Prepend(Cells.ToCategory(value)).ToArray(),
            Match =
                isUnique && options.Match is ErasureMatch.Auto
                    ? ErasureMatch.Everywhere
                    : options.Match,
        };
    }

    /// <summary>Returns the names under which classes have the identifier: <c>CustomerId</c> in one is often <c>Customer</c> in another.</summary>
    private static string[] NamesOf(
        RowMember property,
        bool isUnique,
        IReadOnlyList<string> further
    )
    {
        var column = property.Column;
        if (!column.Equals(Id, StringComparison.OrdinalIgnoreCase))
            return column switch
            {
                [.. var entity, 'I', 'd' or 'D'] => [column, entity],
                [.. var entity, '_', 'i', 'd'] => [column, entity],
                _ => [column, column + Id],
            };

        // An erasure covers all tables and cannot be undone, and customer 42 is not order 42.
        var owner = property.Owner.Name;
        return isUnique || further.Contains(column, StringComparer.OrdinalIgnoreCase)
            ? [column, owner + Id, owner]
            : throw new InvalidInputException(
                $"{property.Place}: the rows of other classes may have the same {column}, and would be erased too. Name a property such as '{owner}{Id}', or confirm with Columns = [\"{column}\"] that only people are stored under this name."
            );
    }

    // Access to a grain is checked by its key, so the ID needs its project's prefix before it is sent.
    private static string ChooseId(ErasureRequest options)
    {
        var id = options.Id ?? $"erasure-{CommandId.New(TimeProvider.System)}";
        return OrleansMlContext.RequireName(
            options.Project is null or ProjectSnapshot.DefaultName
            || id.StartsWith($"{options.Project}.", StringComparison.Ordinal)
                ? id
                : $"{options.Project}.{id}",
            "erasure"
        );
    }
}
