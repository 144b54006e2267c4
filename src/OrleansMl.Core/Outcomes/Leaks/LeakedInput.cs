using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Outcomes.Leaks;

/// <summary>
/// A column that a table shows to be filled in with the outcome, such as the amount of a refund. Determining the label is no evidence for
/// that, because an honest input can do so. Being unset is: in all rows of a class, or in all rows that are still open.
/// </summary>
/// <param name="Evidence">The predicate of a sentence about the column.</param>
public sealed record LeakedInput(string Column, string Evidence)
{
    private const int MinOpenRows = 20;
    private const double MinUnsetOpenRows = 0.98;

    // The negative logarithm of a chance of one in a million.
    private const double MinSurprise = 14;

    // A class is unset if at most this fraction of its rows has a value, and marked if at least the other fraction has.
    private const double MaxExceptions = 0.05;
    private const double MinCoverage = 0.8;
    private const double MinCoverageWithoutExceptions = 0.2;

    private const double MaxExceptionsPerMarkedRow = 0.25;
    private const double MinUnsetRows = 0.1;
    private const int MinMarkedRows = 8;
    private const int MinExpectedExceptions = 30;

    // With fewer values, 0 is a category like any other.
    private const int MinAmounts = 8;

    public string Note =>
        $"'{Column}' is left out of the inputs, because it is set only with the outcome: it {Evidence}. If it is known at prediction time, list it in trust_inputs, or in C# in Training.Trust.";

    /// <summary>Finds the leaked ones among the columns that a configuration would choose as inputs. It blocks while it reads.</summary>
    /// <param name="table">With its own labels.</param>
    /// <param name="labels">Null if the table shows no delays.</param>
    /// <param name="read">Streams some columns of all rows.</param>
    public static IReadOnlyList<LeakedInput> Find(
        TrainingConfig config,
        DatasetManifest table,
        MatureLabels? labels,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        if (
            config
                is not {
                    InputsExcept: { } except,
                    Outputs: [
                        {
                            Type: FeatureType.Binary or FeatureType.Category or FeatureType.Number
                        } output,
                    ],
                    Task: null,
                    StartFrom: null,
                    LearnsTableLabels: true
                }
            || table.Policy is not null
            || !table.Schema.Any(column =>
                column.Name == output.Column && OutcomeColumns.IsScalar(column)
            )
        )
            return [];

        string?[] others =
        [
            output.Column,
            output.SampleWeight,
            output.Exposure,
            config.Outcomes?.KnownAt,
        ];
        List<string> inputs =
        [
            .. ColumnChooser
                .Choose(
                    table,
                    [.. except, .. others.OfType<string>(), .. OutcomeSource.FindColumns(table)],
                    [],
                    config.InputFeatures.Text
                )
                .Where(choice => choice.Type is not null)
                .Select(choice => choice.Column),
        ];
        var sample = new InputSample(config, table, inputs, labels, read);
        List<LeakedInput> found =
        [
            .. from input in sample.Inputs
            let evidence = TestOpenRows(input) ?? (sample.HasClasses ? TestClasses(input) : null)
            where evidence is not null
            select new LeakedInput(input.Column.Name, evidence),
        ];

        // A model needs an input.
        return found.Count < inputs.Count ? found : [];
    }

    /// <summary>Returns rows in which the column is missing, so that no training chooses it, and no comparison favors a version that reads it.</summary>
    public DatasetBatch RemoveFrom(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema) =>
        OutcomeBatches.Replace(batch, schema, Column, (_, _) => null);

    private static string? TestOpenRows(InputValues input)
    {
        if (input.Open.Length < MinOpenRows)
            return null;

        var (value, rows) = input.Open.CountBy(each => each).MaxBy(each => each.Value);
        var usual = input.FractionOf(value);
        return
            rows >= MinUnsetOpenRows * input.Open.Length
            && -rows * Math.Log(usual) >= MinSurprise
            && (input.IsPlaceholder(value) || (double.IsNaN(value) && usual <= MaxExceptions))
            ? $"{(double.IsNaN(value) ? "is missing" : "has one value")} in the rows that have no label yet, but not in the others"
            : null;
    }

    private static string? TestClasses(InputValues input)
    {
        var isAmount =
            input.Column.Kind is not ColumnKind.Text
            && input.Labeled.Distinct().Skip(MinAmounts).Any();
        return IsMarker(input, value => !double.IsNaN(value))
                ? "is missing in nearly all rows of a class, but not in the others"
            : isAmount && IsMarker(input, value => !input.IsDefault(value))
                ? "has its default value in nearly all rows of a class, but not in the others"
            : null;
    }

    private static bool IsMarker(InputValues input, Func<double, bool> isSet)
    {
        // Open rows that have a value show that it comes before the label.
        var set = (double)input.Labeled.Count(isSet) / input.Labeled.Length;
        var open = input.Open.Count(isSet);
        if (open >= MinMarkedRows && open >= set * input.Open.Length / 2)
            return false;

        var byIsUnset = input
            .Labeled.Zip(input.Outcomes)
            .GroupBy(row => row.Second, row => row.First)
            .Select(rows => (Rows: rows.Count(), Set: rows.Count(isSet)))
            .ToLookup(each => each.Set <= MaxExceptions * each.Rows);
        var unsetRows = byIsUnset[true].Sum(each => each.Rows);
        var exceptions = byIsUnset[true].Sum(each => each.Set);
        var marked = byIsUnset[false].Sum(each => each.Set);
        var coverage = (double)marked / (input.Labeled.Length - unsetRows);
        if (
            marked < MinMarkedRows
            || unsetRows < MinUnsetRows * input.Labeled.Length
            || coverage * unsetRows < MinExpectedExceptions
        )
            return false;

        return byIsUnset[false].All(each => each.Set >= MinCoverage * each.Rows)
            ? exceptions <= MaxExceptionsPerMarkedRow * marked
            : exceptions == 0
                && byIsUnset.Sum(classes => classes.Count()) == 2
                && coverage >= MinCoverageWithoutExceptions;
    }
}
