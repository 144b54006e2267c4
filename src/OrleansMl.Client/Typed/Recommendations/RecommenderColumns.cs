using System.Linq.Expressions;
using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Tasks;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>Resolves the properties that a recommender is trained on, and writes its configuration.</summary>
internal sealed class RecommenderColumns<TRow>(
    LambdaExpression user,
    LambdaExpression item,
    RecommenderOptions<TRow> options
)
{
    private readonly RowMember _user = SelectId(user);
    private readonly RowMember _item = SelectId(item);
    private readonly RowMember? _time = options.Time is null ? null : RowType.Select(options.Time);
    private readonly RowMember? _interest = options.Interest is null
        ? null
        : RowType.Select(options.Interest);

    public TrainingColumns<TRow> Choose() =>
        new(
            label: null,
            new()
            {
                Dataset = options.Dataset,
                TrackOutcomes = options.TrackOutcomes,
                AlwaysPromote = options.AlwaysPromote,
                Splits = _time is null
                    ? new() { Group = _user.Column }
                    : new() { Time = _time.Column },
            },
            [.. new[] { _user, _item, _time, _interest }.OfType<RowMember>()]
        );

    public string WriteDocument(string model, string dataset)
    {
        var output = TrainingDocument.Output(
            _item.Column,
            TaskTypes.Recommendation,
            ("user", _user.Column),
            ("topic", options.Topic),
            ("repeats", options.Repeats),
            (
                "interest",
                _interest is null
                    ? null
                    : new JsonObject { ["column"] = _interest.Column, ["min"] = 1 }
            )
        );
        return TrainingDocument.ForEvents(model, dataset, output, _time?.Column);
    }

    private static RowMember SelectId(LambdaExpression selector) =>
        RowType.Select(selector) switch
        {
            { Kind: ColumnKind.Text or ColumnKind.Integer } id => id,
            // An integer whose name is not that of an ID is a quantity elsewhere.
            var other
                when Type.GetTypeCode(other.Type) is >= TypeCode.SByte and <= TypeCode.UInt64 =>
                other with
                {
                    Kind = ColumnKind.Integer,
                },
            var other => throw new InvalidInputException(
                $"{other.Place} has the type {other.Type.Name}: expected a string, an integer, an enum or a Guid."
            ),
        };
}
