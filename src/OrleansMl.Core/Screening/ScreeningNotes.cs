using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Screening;

/// <summary>Says what a screening did not check, and when its flags deserve little trust.</summary>
public static class ScreeningNotes
{
    private const double ReliableAccuracy = 0.75;
    private const double LargeFraction = 0.15;
    private const int MaxNamed = 5;

    /// <summary>Returns the notes, one sentence each.</summary>
    public static IReadOnlyList<string> Of(ScreeningPlan plan, RowRanking ranking, int[] labels)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(ranking);
        ArgumentNullException.ThrowIfNull(labels);
        var model = plan.Models[0].Model;
        List<string> notes = [];
        if (plan.Dataset.Rows > labels.Length)
            notes.Add(
                $"{Plurals.Count(plan.Dataset.Rows - labels.Length, "row has no label and was", "rows have no label and were")} not ranked."
            );
        var hasImageFiles = Datasets.DatasetSchemas.HasImageFiles(plan.Dataset.Schema);
        var hasPixels = model.Inputs.Any(input => input.Transform is ImageTransform);
        if (hasImageFiles && !hasPixels)
            notes.Add(
                "The backdoor check was skipped, because it needs pixels. To run it, omit the encoder."
            );
        else if (hasImageFiles && ranking.Accuracy < ReliableAccuracy)
            notes.Add(
                "The images were judged by their pixels. A pretrained encoder usually ranks photos better; name one with --encoder."
            );
        else if (!hasPixels)
            notes.Add("The backdoor check was skipped, because it works only on images.");

        if (!ranking.HasSignal)
            notes.Add(
                "The inputs hardly predict the labels, so no row is flagged as mislabeled. If you expect the inputs to be predictive, check whether the labels are shifted or shuffled."
            );
        else if (
            ranking.Accuracy < ReliableAccuracy
            || ranking.Accuracy < 0.87 && model.Heads[0].Classes.Count == 2
        )
            notes.Add(
                "The classes overlap, so many wrong labels cannot be distinguished from hard cases. Use the ranking to decide which rows to review first, and do not rely on the flags."
            );
        if (ranking.Accuracy > 0.999 && model.Inputs.Count > 1)
            notes.Add(
                "The inputs determine the labels almost perfectly. Check whether a column is a copy of the label. Such a column hides wrong labels, so exclude it."
            );

        var doubtful = ranking.Rows.Count(row =>
            row is { Reason: SuspectReason.Mislabeled, Score: < 0.5 }
        );
        if (doubtful > 0)
            notes.Add(
                $"{Plurals.Count(doubtful, "flagged row scores", "flagged rows score")} below 0.5, which means that the given label is more likely right than wrong. To flag and remove only rows that are probably mislabeled, pass --min-score 0.5 (min_score in a task or in Python)."
            );

        var sizes = labels.CountBy(label => label).ToDictionary();
        var depleted = ranking
            .Rows.Where(row => row.Reason is SuspectReason.Mislabeled)
            .CountBy(row => labels[row.Index])
            .Where(flagged => flagged.Value > Math.Max(2, LargeFraction * sizes[flagged.Key]))
            .OrderByDescending(flagged => flagged.Value)
            .Take(MaxNamed);
        notes.AddRange(
            depleted.Select(flagged =>
                $"{flagged.Value:N0} of the {sizes[flagged.Key]:N0} rows labeled '{model.Heads[0].Classes[flagged.Key]}' are flagged. A rare or hard class can look like noise; review these rows before you remove them."
            )
        );
        return notes;
    }
}
