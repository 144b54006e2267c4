using OrleansMl.Contracts.Labeling.Manual;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>Counts a labeling's labels.</summary>
public static class ProgressCounts
{
    private const int MaxAnnotators = 200;
    private const int MinTestRows = 30;

    /// <summary>Returns the progress on a dataset version.</summary>
    public static LabelProgress Of(EntryLabels labels, string dataset)
    {
        ArgumentNullException.ThrowIfNull(labels);

        var labeled = labels.Entries.Where(entry => labels.ClassOf(entry) >= 0).ToList();
        var marked = labels.Entries.Where(entry => labels.MarksOf(entry).Length > 0).ToList();
        var classes = labeled.CountBy(labels.ClassOf).ToDictionary();
        var marks = marked.SelectMany(labels.MarksOf).CountBy(mark => mark).ToList();
        var annotators = marks
            .Where(mark => mark.Key.Label is not null)
            .GroupBy(mark => mark.Key.Annotator)
            .Select(own => new LabelCount { Name = own.Key, Count = own.Sum(mark => mark.Value) })
            .OrderByDescending(annotator => annotator.Count)
            .ThenBy(annotator => annotator.Name, StringComparer.Ordinal)
            .ToList();

        var progress = new LabelProgress
        {
            Dataset = dataset,
            Rows = labels.Index.Count,
            Labeled = labeled.Count,
            Manual = marked.Count(labels.IsManual),
            Test = labeled.Count(labels.Index.IsTest),
            Ties = marked.Count(labels.IsTied),
            Skipped = marked.Count(entry =>
                labels.ClassOf(entry) < 0 && labels.MarksOf(entry).All(mark => mark.Label is null)
            ),
            Reviewed = marks.Where(mark => mark.Key.IsDecision).Sum(mark => mark.Value),
            Classes =
            [
                .. labels.Classes.Select(
                    (name, i) =>
                        new LabelCount { Name = name, Count = classes.GetValueOrDefault(i) }
                ),
            ],
            Annotators = [.. annotators.Take(MaxAnnotators)],
        };
        var used = marks.Select(mark => mark.Key.Label).OfType<string>();
        return progress with { Notes = [.. Notes(progress, labels, used, annotators.Count)] };
    }

    private static IEnumerable<string> Notes(
        LabelProgress progress,
        EntryLabels labels,
        IEnumerable<string> usedClasses,
        int annotators
    )
    {
        if (progress.Ties > 0)
            yield return $"Rows with tied labels: {progress.Ties}. These rows have no manual label until someone breaks the tie in the review queue.";

        var openTests = labels.Entries.Where(labels.Index.IsTest).Skip(progress.Test);
        if (progress.Manual > 0 && progress.Test < MinTestRows && openTests.Any())
            yield return $"Labeled test rows: {progress.Test}. Reliable test metrics need at least {MinTestRows}. To get test rows to label, choose the row order 'test' (--order test).";

        if (labels.Absent.Count > 0)
            yield return $"Labeled rows that are not in {progress.Dataset}: {labels.Absent.Count}. Their labels are kept, and apply again if a later dataset version contains the rows.";

        var removed = usedClasses.Except(labels.Classes).Order(StringComparer.Ordinal).ToList();
        if (removed.Count > 0)
            yield return $"Some labels are not used, because their classes were removed from the labeling definition: {string.Join(", ", removed)}. The affected rows will be suggested for labeling again.";

        if (annotators > MaxAnnotators)
            yield return $"The {MaxAnnotators} most active of {annotators} people are listed.";
    }
}
