using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Labeling.Documents;

/// <summary>Chooses the dataset columns that a labeling's document leaves open, and names the columns of its output.</summary>
public static partial class LabelingColumns
{
    /// <summary>Returns the functions that an entry stands for: one per column of votes, or else the entry with its text column.</summary>
    /// <exception cref="InvalidInputException">A pattern matches no column, or the text column is ambiguous.</exception>
    public static IEnumerable<LabelingFunctionDocument> Expand(
        LabelingFunctionDocument entry,
        LabelingDocument labeling,
        DatasetManifest dataset
    )
    {
        if (entry is { Kind: "keywords" or "regex", Column: null })
            return
            [
                entry with
                {
                    Column = labeling.Text ?? FindTextColumn(entry, labeling, dataset),
                },
            ];
        if (entry.Columns is null)
            return [entry];

        return VoteColumns(entry, labeling, dataset)
            .Select(column =>
                entry with
                {
                    Name = NotInName().Replace(column, "_"),
                    Column = column,
                    Columns = null,
                }
            );
    }

    /// <summary>Returns the key of a labeling that does not set one: the previous key if the dataset still has it, else all other columns.</summary>
    public static IReadOnlyList<string> DefaultKey(
        LabelingSnapshot labeling,
        DatasetManifest dataset,
        IReadOnlyList<string>? previous
    )
    {
        var columns = dataset.Schema.Select(column => column.Name).ToList();
        if (previous?.All(columns.Contains) == true)
            return previous;

        // A file of nothing but votes has no other way to tell its rows apart.
        List<string> inputs = [.. columns.Except(LeftOut(labeling))];
        return inputs.Count > 0
            ? inputs
            : [.. columns.Where(column => column != labeling.KnownLabels)];
    }

    /// <summary>Lists the columns that would give the label away to a model: the known labels and the votes.</summary>
    public static IReadOnlyList<string> LeftOut(LabelingSnapshot labeling) =>
        [
            .. labeling
                .Functions.Where(function => function.Kind == "column")
                .Select(function =>
                    LabelingFunctionDocument.FromDefinition(function.Definition).Column
                )
                .Prepend(labeling.KnownLabels)
                .OfType<string>()
                .Distinct(),
        ];

    /// <summary>Returns the columns that the labeled dataset gains: the label, one probability per class, and the label's source.</summary>
    public static IReadOnlyList<DatasetColumn> Added(LabelingSnapshot labeling) =>
        [
            new() { Name = labeling.Label, Kind = ColumnKind.Text },
            .. labeling.Classes.Select(name => new DatasetColumn
            {
                Name = ProbabilisticLabels.ProbabilityColumn(labeling.Label, name),
                Kind = ColumnKind.Number,
            }),
            new()
            {
                Name = ProbabilisticLabels.SourceColumn(labeling.Label),
                Kind = ColumnKind.Text,
            },
        ];

    /// <summary>Checks that a labeling's own columns exist in a dataset version, and that its output would not replace a column.</summary>
    /// <exception cref="InvalidInputException">They do not fit.</exception>
    public static void Check(LabelingSnapshot labeling, DatasetManifest dataset)
    {
        if (labeling.KnownLabels is { } known)
            FindScalar(dataset, known);

        foreach (var name in labeling.Key)
            FeatureColumns.Find($"key: {dataset.Id}", dataset.Schema, name);

        var kept = dataset.Schema.Select(column => column.Name).Except(LeftOut(labeling));
        if (
            kept.Intersect(Added(labeling).Select(column => column.Name)).FirstOrDefault() is
            { } taken
        )
            throw new InvalidInputException(
                $"{dataset.Id} already has a column '{taken}'. If that column holds manual labels, set 'known_labels: {taken}'. Otherwise, set 'label' to a different column name for the new labels."
            );
    }

    /// <summary>Finds a column with one value per row.</summary>
    /// <exception cref="InvalidInputException">It does not exist, or holds images or vectors.</exception>
    public static DatasetColumn FindScalar(DatasetManifest dataset, string name)
    {
        var column = FeatureColumns.Find($"{dataset.Id}", dataset.Schema, name);
        return FeatureColumns.Holds(column.Kind)
            ? column
            : throw new InvalidInputException(
                $"Column '{name}' of {dataset.Id} holds {FeatureColumns.Describe(column.Kind)}; expected a single value per row."
            );
    }

    private static string FindTextColumn(
        LabelingFunctionDocument entry,
        LabelingDocument labeling,
        DatasetManifest dataset
    )
    {
        List<string> candidates =
        [
            .. dataset
                .Schema.Where(column =>
                    column.Kind is ColumnKind.Text && column.Name != labeling.KnownLabels
                )
                .Select(column => column.Name)
                .Except(
                    labeling.Functions.SelectMany(other => VoteColumns(other, labeling, dataset))
                ),
        ];
        if (candidates.Count > 1)
            candidates.RemoveAll(name => labeling.Key is [var id] && id == name);

        return candidates is [var only]
            ? only
            : throw new InvalidInputException(
                $"Function '{entry.Name}' needs a text column, but {dataset.Id} has {(candidates.Count == 0 ? "none" : $"several: {string.Join(", ", candidates.Take(20))}")}. To choose a column for this function, set its 'column' key. To choose a column for all functions, set the top-level 'text' key."
            );
    }

    private static IEnumerable<string> VoteColumns(
        LabelingFunctionDocument entry,
        LabelingDocument labeling,
        DatasetManifest dataset
    ) => (entry.Columns ?? []).SelectMany(pattern => Match(pattern, labeling, dataset)).Distinct();

    private static List<string> Match(
        string pattern,
        LabelingDocument labeling,
        DatasetManifest dataset
    )
    {
        if (!pattern.Contains('*', StringComparison.Ordinal))
            return [pattern];

        List<string> matches =
        [
            .. dataset
                .Schema.Select(column => column.Name)
                .Where(name => name != labeling.KnownLabels && labeling.Key?.Contains(name) != true)
                .Where(name =>
                    System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(
                        pattern,
                        name,
                        ignoreCase: false
                    )
                ),
        ];
        return matches.Count > 0
            ? matches
            : throw FeatureColumns.Missing($"columns: {dataset.Id}", dataset.Schema, pattern);
    }

    [GeneratedRegex(@"[^\w.-]")]
    private static partial Regex NotInName();
}
