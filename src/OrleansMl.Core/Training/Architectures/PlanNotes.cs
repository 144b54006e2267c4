using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Collects caveats that the user should know before trusting a training result.</summary>
internal static class PlanNotes
{
    private const int MaxListed = 5;

    public static IReadOnlyList<string> Of(
        TrainingConfig config,
        PlannedColumns columns,
        DatasetManifest dataset
    )
    {
        List<string> notes = [.. RowScales.Notes(config), .. columns.Notes];

        // The user's table has some of the labels that these rows lack.
        var lack = JoinedRows.KindOfLabels(dataset) is { } kind
            ? $"no {kind} label"
            : "a missing value";
        foreach (var output in config.Outputs)
        {
            var missing = columns.Peek(output.Column)?.Missing ?? 0;
            if (missing > 0)
                notes.Add(
                    $"{missing:N0} of {columns.Rows:N0} rows have {lack} in '{output.Column}' and were excluded{(output.Type is FeatureType.Tags ? "; use [] for a row with no tags" : "")}."
                );
            if (
                output.Type is FeatureType.Tags
                && columns.Peek(output.Column) is { Train.ValuesTruncated: true }
            )
                notes.Add(
                    $"'{output.Column}' has too many distinct combinations of tags to count them all, so the tag vocabulary was built from the most frequent combinations."
                );
        }
        var constant = config
            .Inputs.Where(input =>
                columns.Peek(input.Column)
                    is { Train: { Minimum: { } least, Maximum: { } most } } column
                && least == most
                && (
                    input.Type is not FeatureType.Number
                    || config.Task is not { IsUnsupervised: true }
                )
                && !InputPlanner.VariesOnlyByFill(input, column)
                && input.Type is FeatureType.Number or FeatureType.Date
            )
            .Select(input => $"'{input.Column}'")
            .ToList();
        if (constant.Count > 0)
            notes.Add(
                $"{Join(constant)} never {(constant.Count == 1 ? "varies" : "vary")} in the training rows and {(constant.Count == 1 ? "has" : "have")} no effect on predictions."
            );
        foreach (
            var input in config.Inputs.Where(input =>
                input.Type is FeatureType.Category
                && columns.Peek(input.Column)?.Kind is ColumnKind.Date
            )
        )
            notes.Add(
                $"'{input.Column}' contains dates but is used as a category, so the model cannot generalize to new dates; use type: date."
            );
        return notes;
    }

    private static string Join(List<string> names) =>
        names.Count <= MaxListed
            ? string.Join(", ", names)
            : $"{string.Join(", ", names.Take(MaxListed))} and {Plurals.Count(names.Count - MaxListed, "more column")}";
}
