using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Rules;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>
/// The application's rule in a replay. The table has its predictions in <see cref="RetrainingPolicy.RuleColumn"/>, and a class gets the
/// rates of the mature outcomes that have followed it so far.
/// </summary>
internal sealed class ReplayRule
{
    private readonly TrainingConfig _config;
    private readonly IReadOnlyList<string>? _classes;
    private KnownRule _known = new();

    /// <param name="source">The column as the user names it.</param>
    /// <exception cref="InvalidInputException">A row has no prediction of the rule, or one that cannot be a label.</exception>
    public ReplayRule(ReplayTable table, TrainingConfig config, string source)
    {
        _config = config;
        Inputs =
        [
            .. RuleVersions.SelectInputs(
                config,
                table.Schema.Where(column => column.Name != RetrainingPolicy.RuleColumn)
            ),
        ];
        if (config.Outputs[0].Type is not FeatureType.Number)
            _classes = ListClasses(table);

        // A rule for categories may name one that never occurs.
        var values = Read(table.Rows, table.Schema);
        var isOpen = config.Outputs[0].Type is FeatureType.Category && values.Distinct().Any(Fits);
        var wrong = values.Distinct().Where(value => value is null || !(isOpen || Fits(value)));
        foreach (var value in wrong.Take(1))
            throw new InvalidInputException(
                Invariant(
                    $"rule: expected {(_classes is null ? "a number" : $"a class of '{table.Label}'")} in '{source}' for every row, but row {table.Positions[Array.IndexOf(values, value)] + 1:N0} of {table.Dataset.Id} has {(value is null ? "none" : "another value")}."
                )
            );

        bool Fits(string? value) =>
            value is not null
            && (
                _classes is null
                    ? _known.Predict(value, classes: null) is not null
                    : ClassSpelling.Find(_classes, value) is not null
            );
    }

    /// <summary>The columns that a model may use.</summary>
    public IReadOnlyList<DatasetColumn> Inputs { get; }

    /// <summary>Describes a version that stands for the rule. It runs no graph, so the rule's column is kept instead of being an input.</summary>
    /// <param name="rows">The rows so far, if it replaces a model.</param>
    public RetrainedTask Describe(int number, DatasetVersionId? rows, DateTimeOffset now)
    {
        var signature = RuleVersions.Describe(_config.Outputs[0], Inputs);
        return RetrainedTask.Of(
            new()
            {
                Id = new(_config.Model, number),
                Onnx = ArtifactId.Of(BitConverter.GetBytes(number)),
                Signature = signature with
                {
                    Inputs = [.. signature.Inputs.SkipLast(1)],
                    ClassLabels = _classes ?? [],
                },
                CreatedAt = now,
                Lineage = new()
                {
                    IsRule = true,
                    Dataset = rows,
                    Config = _config.Source,
                },
            }
        );
    }

    /// <summary>Returns the prediction for each row of a batch.</summary>
    public PredictedValue[] Predict(DatasetBatch rows, IReadOnlyList<DatasetColumn> schema)
    {
        Dictionary<string, PredictedValue> known = new(StringComparer.Ordinal);
        return Array.ConvertAll(Read(rows, schema), value =>
            known.GetValueOrDefault(value!) ?? (known[value!] = _known.Predict(value, _classes)!)
        );
    }

    /// <summary>Counts mature rows in the rates.</summary>
    public void Add(DatasetBatch rows, IReadOnlyList<DatasetColumn> schema)
    {
        if (_classes is null)
            return;

        var labels = Read(rows, schema, _config.Outputs[0].Column);
        var weights = rows.Columns[OutcomeColumns.IndexOf(schema, OutcomeColumns.Weight.Name)];
        (_, _known) = _known.Score(
            [
                .. Read(rows, schema)
                    .Select(
                        (value, row) =>
                            (
                                value,
                                new GroundTruth(labels[row], null),
                                weights.NumberAt(row) is > 0 and var weight ? weight : 1
                            )
                    ),
            ],
            _classes
        );
    }

    // An application's bool or enum names its classes before any has occurred.
    private static string[] ListClasses(ReplayTable table) =>
        table.Schema.First(column => column.Name == table.Label).Kind is ColumnKind.Boolean
            ? ["false", "true"]
            :
            [
                .. Read(table.Rows, table.Schema, table.Label)
                    .OfType<string>()
                    .Distinct()
                    .Order(StringComparer.Ordinal),
            ];

    private static string?[] Read(
        DatasetBatch rows,
        IReadOnlyList<DatasetColumn> schema,
        string column = RetrainingPolicy.RuleColumn
    )
    {
        var place = OutcomeColumns.IndexOf(schema, column);
        return Array.ConvertAll(rows.RowsOf(null), row =>
            RowId.TextOf(schema[place], rows.Columns[place], row)
        );
    }
}
