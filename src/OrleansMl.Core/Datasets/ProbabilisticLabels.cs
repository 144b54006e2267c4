using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>
/// The columns that make a label column probabilistic: <c>LABEL_source</c> says whether a person or labeling functions labeled a row, and
/// <c>LABEL_probability_CLASS</c> holds each class's probability. They are recognized by name, so they survive an export, a join or a filter.
/// </summary>
public sealed record ProbabilisticLabels
{
    /// <summary>The source of a label that a person gave.</summary>
    public const string Human = "human";

    /// <summary>The source of a label that a label model computed.</summary>
    public const string Functions = "functions";

    /// <summary>With fewer human labels in the test split, test metrics use all of its rows.</summary>
    public const int MinHumanTestRows = 10;

    /// <summary>The label column.</summary>
    public required string Label { get; init; }

    /// <summary>The probability column of each class.</summary>
    public required IReadOnlyDictionary<string, string> Probabilities { get; init; }

    /// <summary>The number of test rows that people labeled.</summary>
    public required long HumanTestRows { get; init; }

    /// <summary>The number of test rows that labeling functions labeled.</summary>
    public required long FunctionTestRows { get; init; }

    /// <summary>Whether labeling functions labeled any row.</summary>
    public required bool HasFunctionRows { get; init; }

    /// <summary>The column that holds each label's source.</summary>
    public string Source => SourceColumn(Label);

    /// <summary>All columns that describe the label. They reveal it, so none may be a model input.</summary>
    public IEnumerable<string> Columns => Probabilities.Values.Prepend(Source);

    /// <summary>Whether test metrics leave out the rows that labeling functions labeled.</summary>
    public bool TestsOnHumanLabels => HumanTestRows >= MinHumanTestRows || FunctionTestRows == 0;

    /// <summary>A sentence that says which labels the test metrics use; null if functions labeled no test row.</summary>
    public string? TestNote =>
        (FunctionTestRows, TestsOnHumanLabels) switch
        {
            (0, _) => null,
            (_, true) =>
                $"Test metrics of '{Label}' use only the {HumanTestRows:N0} test rows that people labeled. The {FunctionTestRows:N0} test rows with automatic labels are left out.",
            _ =>
                $"Test metrics of '{Label}' measure agreement with the labeling functions, not true accuracy. Measuring accuracy needs at least {MinHumanTestRows} human-labeled test rows, but the dataset has {HumanTestRows:N0}. Label more test rows by hand.",
        };

    /// <summary>Returns the name of a label's source column.</summary>
    public static string SourceColumn(string label) => $"{label}_source";

    /// <summary>Returns the name of a class's probability column.</summary>
    public static string ProbabilityColumn(string label, string className) =>
        $"{label}_probability_{className}";

    /// <summary>Finds the columns that accompany a label column; null if it has ordinary labels.</summary>
    public static ProbabilisticLabels? Find(DatasetManifest dataset, string label)
    {
        var source = SourceColumn(label);
        var prefix = ProbabilityColumn(label, "");
        if (!dataset.Schema.Any(column => column.Name == source && column.Kind is ColumnKind.Text))
            return null;

        var probabilities = dataset
            .Schema.Where(column =>
                column.Kind is ColumnKind.Number or ColumnKind.Integer
                && column.Name.StartsWith(prefix, StringComparison.Ordinal)
            )
            .ToDictionary(column => column.Name[prefix.Length..], column => column.Name);
        var counts = dataset
            .Statistics.SelectMany(
                split => split.Columns.Where(c => c.Column == source).SelectMany(c => c.Values),
                (split, value) => (split.Split, value.Value, value.Count)
            )
            .ToList();
        if (
            probabilities.Count < 2
            || counts.Exists(count => count.Value is not (Human or Functions))
        )
            return null;

        return new ProbabilisticLabels
        {
            Label = label,
            Probabilities = probabilities,
            HumanTestRows = TestRows(Human),
            FunctionTestRows = TestRows(Functions),
            HasFunctionRows = counts.Exists(count => count.Value is Functions),
        };

        long TestRows(string value) =>
            counts.Where(c => c.Split == "test" && c.Value == value).Sum(c => c.Count);
    }

    /// <summary>Finds the probabilistic labels among several label columns.</summary>
    public static IReadOnlyList<ProbabilisticLabels> FindAll(
        DatasetManifest dataset,
        IEnumerable<string> labels
    ) => [.. labels.Distinct().Select(label => Find(dataset, label)).OfType<ProbabilisticLabels>()];

    /// <summary>Says which labels the metrics of a split use; null if people gave all of them.</summary>
    public static string? Describe(IEnumerable<ProbabilisticLabels> columns, string split)
    {
        var notes = columns
            .Where(labels => labels.HasFunctionRows)
            .Select(labels =>
                split == "test"
                    ? labels.TestNote
                    : $"Metrics of '{labels.Label}' rely on labels from labeling functions, so the metrics do not measure true accuracy."
            )
            .OfType<string>()
            .ToList();
        return notes.Count == 0 ? null : string.Join(' ', notes);
    }

    /// <summary>Whether test metrics include a row of the test split.</summary>
    /// <param name="sources">Rows of <see cref="Source"/>.</param>
    public bool IsScored(ColumnBatch sources, int row) =>
        !TestsOnHumanLabels || sources.Texts![row] is Human;
}
