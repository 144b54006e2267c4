using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Search.Probes;
using OrleansMl.Labeling.Active;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Manual;

/// <summary>One request's choice of rows for a person. CPU-bound: use it off the thread pool.</summary>
/// <param name="labels">The current labels.</param>
/// <param name="annotator">The person.</param>
/// <param name="busy">The entries that other people are working on.</param>
/// <param name="count">The number of rows requested.</param>
internal sealed class AnnotatorRowChoice(
    EntryLabels labels,
    string annotator,
    HashSet<int> busy,
    int count
)
{
    private const int MaxExamples = 5_000;

    // In the active order, every fifth row is one on which the functions conflict.
    private const int ConflictPeriod = 5;

    private const string Conflict = "The labeling functions disagree.";
    private const string Uncertain =
        "A classifier trained on the labels so far is uncertain about this row.";
    private const string Diverse = "This row is typical of a group of rows that has no labels yet.";
    private const string Random = "Drawn at random.";

    /// <summary>Fallbacks that the person should know about.</summary>
    public List<string> Notes { get; } = [];

    private IEnumerable<int> Open => labels.Entries.Where(IsOpen);

    // Learning from test rows would leak them into the choice.
    private IEnumerable<int> Examples =>
        labels.Entries.Where(entry => labels.ClassOf(entry) >= 0 && !labels.Index.IsTest(entry));

    /// <summary>Returns the entries of a new sample; null if the cached one still has enough candidates and examples.</summary>
    public int[]? PlanSample(FeatureSample? cached, int limit)
    {
        int[] candidates = [.. labels.Entries.Where(IsCandidate).Take(limit)];
        int[] examples = [.. Examples.Take(Math.Min(limit, MaxExamples))];
        if (cached is not null)
        {
            var open = cached.Entries.Count(IsOpen);
            var labeled = cached.Entries.Count(entry => labels.ClassOf(entry) >= 0);
            var needed = Math.Max(candidates.Length / 2, Math.Min(candidates.Length, count));
            if (open >= needed && labeled >= 0.95 * examples.Length)
                return null;
        }
        return [.. candidates, .. examples];
    }

    /// <summary>Chooses in an order that needs no features.</summary>
    public List<(int, string)> Choose(LabelOrder order, int[] conflicts)
    {
        var (entries, reason) = order switch
        {
            LabelOrder.Disagreement => (conflicts.Where(IsCandidate), Conflict),
            LabelOrder.Test => (Open.Where(labels.Index.IsTest), Random),
            LabelOrder.Overlap => (Overlap(), "Someone else labeled this row."),
            _ => (Open, Random),
        };
        return [.. PreferFree(entries).Take(count).Select(entry => (entry, reason))];
    }

    /// <summary>Chooses by active learning. Test rows follow, in random order, when no others are left.</summary>
    public List<(int, string)> Choose(LabelOrder order, int[] conflicts, FeatureSample sample)
    {
        var selection = Selection(sample);
        int[] open = [.. sample.Rows.Where(row => IsOpen(sample.Entries[row]))];
        int[] free = [.. open.Where(row => !busy.Contains(sample.Entries[row]))];
        var candidates = free.Length >= count ? free : open;

        var isUncertain = selection.CanLearn && order is not LabelOrder.Diversity;
        if (order is LabelOrder.Uncertainty && !isUncertain)
            Notes.Add(
                $"Uncertainty sampling needs {ActiveSelection.MinLabels} labeled rows outside the test split, covering at least two classes. Until then, rows are ordered by 'diversity'."
            );
        var rows = isUncertain
            ? selection.Choose(candidates, count)
            : selection.Diverse(candidates, count);
        var reason = isUncertain ? Uncertain : Diverse;
        List<(int, string)> chosen = [.. rows.Select(row => (sample.Entries[row], reason))];

        var conflicting = conflicts.ToHashSet();
        var extra = selection.Choose(
            [.. candidates.Except(rows).Where(row => conflicting.Contains(sample.Entries[row]))],
            count / ConflictPeriod
        );
        foreach (var (i, row) in extra.Index())
            chosen.Insert(((i + 1) * ConflictPeriod) - 1, (sample.Entries[row], Conflict));

        return [.. chosen.Concat(Choose(LabelOrder.Test, [])).Take(count)];
    }

    private ActiveSelection Selection(FeatureSample sample)
    {
        LabeledRow[] examples =
        [
            .. sample
                .Rows.Select(row => new LabeledRow(row, labels.ClassOf(sample.Entries[row])))
                .Where(example => example.Class >= 0),
        ];
        return new ActiveSelection(
            sample.Features,
            examples,
            labels.Classes.Count,
            (ulong)examples.Length
        );
    }

    private bool IsOpen(int entry) =>
        labels.ClassOf(entry) < 0 && !labels.IsTied(entry) && !labels.IsDoneBy(entry, annotator);

    // Choosing test rows by a model or by the functions would bias the test metrics.
    private bool IsCandidate(int entry) => !labels.Index.IsTest(entry) && IsOpen(entry);

    // Ties come first, because another label can break them.
    private IEnumerable<int> Overlap() =>
        labels
            .Entries.Where(entry =>
                Array.Exists(labels.MarksOf(entry), mark => mark.IsVote)
                && !Array.Exists(labels.MarksOf(entry), mark => mark.IsDecision)
                && !labels.IsDoneBy(entry, annotator)
            )
            .OrderBy(entry => labels.IsTied(entry) ? 0 : labels.MarksOf(entry).Length)
            .Take(count + busy.Count);

    private IEnumerable<int> PreferFree(IEnumerable<int> entries) =>
        entries.Take(count + busy.Count).OrderBy(busy.Contains);
}
