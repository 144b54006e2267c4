using System.Linq.Expressions;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>The members that training options select for other purposes than as inputs.</summary>
internal sealed record ColumnRoles(
    RowMember? Key,
    RowMember? Time,
    RowMember? KnownAt,
    RowMember? Weight,
    IReadOnlyList<RowMember> Kept
)
{
    private const string Dates = "a DateTime, DateTimeOffset or DateOnly";

    /// <exception cref="InvalidInputException">A member has the wrong type, or reveals the label.</exception>
    public static ColumnRoles Of<TRow>(RowMember? label, TrainingOptions<TRow> options)
    {
        var weight = options.Weight is null ? null : RowType.Select(options.Weight);
        if (weight is { Kind: not (ColumnKind.Number or ColumnKind.Integer) })
            throw WrongType(nameof(options.Weight), weight, "a number");
        if (weight is not null && weight.Name == label?.Name)
            throw new InvalidInputException(
                $"Weight: expected another property than the label, got {weight.Place}."
            );

        return new(
            options.Key is null
                ? null
                : Select(
                    nameof(options.Key),
                    options.Key,
                    label,
                    "a string, GUID, integer or date",
                    ColumnKind.Text,
                    ColumnKind.Integer,
                    ColumnKind.Date
                ),
            options.Time is null
                ? null
                : Select(nameof(options.Time), options.Time, label, Dates, ColumnKind.Date),
            SelectKnownAt(options),
            weight,
            [
                .. options
                    .Keep.Select(each => SelectValue(nameof(options.Keep), each, label))
                    .DistinctBy(member => member.Name),
            ]
        );
    }

    /// <summary>Selects a member that is known at prediction time, and has one of some kinds.</summary>
    public static RowMember Select(
        string option,
        LambdaExpression selector,
        RowMember? label,
        string expected,
        params ColumnKind[] kinds
    )
    {
        var member = RowType.Select(selector);
        if (member.Kind is not { } kind || !kinds.Contains(kind))
            throw WrongType(option, member, expected);

        return
            label is not null
            && (member.Name == label.Name || new MemberReaders(label).Contains(member))
            ? throw new InvalidInputException(
                $"{option}: expected a property that is known at prediction time, but {member.Place} is the label or is computed from it."
            )
            : member;
    }

    /// <summary>Selects a member that is known at prediction time, and holds a single value.</summary>
    public static RowMember SelectValue(
        string option,
        LambdaExpression selector,
        RowMember? label
    ) =>
        Select(
            option,
            selector,
            label,
            "a string, enum, GUID, number, bool or date",
            ColumnKind.Text,
            ColumnKind.Integer,
            ColumnKind.Number,
            ColumnKind.Boolean,
            ColumnKind.Date
        );

    private static RowMember? SelectKnownAt<TRow>(TrainingOptions<TRow> options)
    {
        if (options.KnownAt is null)
            return null;

        var known = Select(
            nameof(options.KnownAt),
            options.KnownAt,
            label: null,
            Dates,
            ColumnKind.Date
        );
        return options.Time is null || RowType.Select(options.Time).Name == known.Name
            ? throw new InvalidInputException(
                "KnownAt needs Time, another property that says when a row happened."
            )
            : known;
    }

    private static InvalidInputException WrongType(
        string option,
        RowMember member,
        string expected
    ) => new($"{option}: expected {expected}, but {member.Place} has the type {member.Type.Name}.");
}
