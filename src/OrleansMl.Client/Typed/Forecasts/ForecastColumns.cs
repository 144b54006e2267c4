using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Tasks;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed.Forecasts;

/// <summary>Resolves the properties that a forecast's options select, and rejects those of a wrong type.</summary>
internal sealed class ForecastColumns<TRow>(ForecastOptions<TRow> options)
{
    private readonly List<RowMember> _time =
    [
        .. PartsOf(options.Time)
            .Select(selector =>
                Select(
                    selector,
                    nameof(options.Time),
                    "a date, a string or an integer",
                    ColumnKind.Date,
                    ColumnKind.Integer,
                    ColumnKind.Text
                )
            ),
    ];

    private readonly List<RowMember> _series =
    [
        .. options.Series.Select(selector =>
            Select(
                selector,
                nameof(options.Series),
                "a string, enum, Guid or integer",
                ColumnKind.Text,
                ColumnKind.Integer
            )
        ),
    ];

    private readonly List<RowMember> _known =
    [
        .. options.Known.Select(selector =>
            Select(
                selector,
                nameof(options.Known),
                "a single value",
                ColumnKind.Text,
                ColumnKind.Integer,
                ColumnKind.Number,
                ColumnKind.Boolean,
                ColumnKind.Date
            )
        ),
    ];

    public IReadOnlyList<RowMember> Members => [.. _time, .. _series, .. _known];

    public JsonObject DescribeOutput(RowMember value) =>
        TrainingDocument.Output(
            value.Column,
            TaskTypes.Forecast,
            (
                "time",
                _time is [var only]
                    ? only.Column
                    : JsonSerializer.SerializeToNode(_time.Select(member => member.Column))
            ),
            ("step", options.Step),
            ("time_zone", options.TimeZone),
            ("series", JsonSerializer.SerializeToNode(_series.Select(member => member.Column))),
            ("known", JsonSerializer.SerializeToNode(_known.Select(member => member.Column))),
            ("horizon", options.Horizon),
            ("interval", options.Interval),
            ("seasons", JsonSerializer.SerializeToNode(options.Seasons)),
            ("gaps", options.GapsAreZero is { } areZero ? (areZero ? "zero" : "missing") : null),
            (
                "duplicates",
                options is { Step: not null, Duplicates: DuplicateRows.Reject }
                    ? null
                    : $"{options.Duplicates}".ToLowerInvariant()
            )
        );

    private static IEnumerable<LambdaExpression> PartsOf(LambdaExpression selector) =>
        selector is { Body: NewExpression { Members: not null } parts }
            ? parts.Arguments.Select(part =>
                Expression.Lambda<Func<TRow, object?>>(
                    Expression.Convert(part, typeof(object)),
                    selector.Parameters
                )
            )
            : [selector];

    private static RowMember Select(
        LambdaExpression selector,
        string option,
        string expected,
        params ColumnKind[] kinds
    )
    {
        var member = RowType.Select(selector);
        if (
            !kinds.Contains(ColumnKind.Date)
            && member.Kind is ColumnKind.Number
            && EntityConventions.IsCode(member)
        )
            return member with { Kind = ColumnKind.Text };
        return member.Kind is { } kind && kinds.Contains(kind)
            ? member
            : throw new InvalidInputException(
                $"{option}: expected {expected}, but {member.Place} has the type {member.Type.Name}."
            );
    }
}
