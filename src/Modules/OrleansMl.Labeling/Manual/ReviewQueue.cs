using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search.Probes;
using OrleansMl.Labeling.Active;
using OrleansMl.Labeling.Manual.Ledger;

namespace OrleansMl.Labeling.Manual;

/// <summary>Finds labels that need a decision: ties, then disputes, then those that a cross-validated classifier contradicts most confidently.</summary>
internal sealed class ReviewQueue(LabelingWorkspaces workspaces, WorkspaceRows rows)
{
    // Below this size, the classifier is retrained after any change; above it, after one in twenty labels changed.
    private const int SmallSample = 1_000;

    public async Task<LabelQueue> FindAsync(
        LabelingWorkspace workspace,
        int count,
        int part,
        CancellationToken cancellationToken
    )
    {
        count = WorkspaceRows.QueueLimit(workspace, count);
        var labels = await workspaces.ReadLabelsAsync(workspace, cancellationToken);
        var (entries, parts) = await DedicatedThread.RunAsync(
            () => SelectPart(labels, part, WorkspaceRows.SampleLimit(workspace)),
            cancellationToken
        );
        var heldOut = await workspace.Turns.RunAsync(
            () => PredictAsync(workspace, labels, entries, cancellationToken),
            cancellationToken
        );
        var suspects = await DedicatedThread.RunAsync(
            () => Rank(labels, heldOut).DistinctBy(suspect => suspect.Entry).Take(count).ToList(),
            cancellationToken
        );

        var queue = await rows.ShowAsync(workspace, suspects, cancellationToken);
        return queue with
        {
            Rows =
            [
                .. queue.Rows.Zip(suspects, (row, s) => Explain(row, s.Entry, labels, heldOut)),
            ],
            Notes = [.. Notes(heldOut.Count, part, parts)],
        };
    }

    // Parts are equal ranges of the index, so that a row stays in its part when others are labeled.
    private static (int[] Entries, int Parts) SelectPart(EntryLabels labels, int part, int limit)
    {
        // Correcting only the test labels that a classifier contradicts would inflate the test metrics.
        int[] labeled =
        [
            .. labels.Entries.Where(entry =>
                labels.ClassOf(entry) >= 0 && !labels.Index.IsTest(entry)
            ),
        ];
        var parts = Math.Max(1, (labeled.Length + limit - 1) / limit);
        if (part < 1 || part > parts)
            throw new InvalidInputException(
                $"part: expected an integer from 1 to {parts}, got {part}."
            );

        var rows = labels.Index.Count;
        return ([.. labeled.Where(entry => (long)entry * parts / rows == part - 1)], parts);
    }

    private async Task<Dictionary<int, (int Class, float[] Probabilities)>> PredictAsync(
        LabelingWorkspace workspace,
        EntryLabels labels,
        int[] entries,
        CancellationToken cancellationToken
    )
    {
        if (entries.Length < ActiveSelection.MinLabels)
            return [];

        var cached = workspace.HeldOut;
        var changed = entries.Count(entry =>
            !cached.TryGetValue(entry, out var earlier) || earlier.Class != labels.ClassOf(entry)
        );
        if (changed <= (entries.Length < SmallSample ? 0 : entries.Length / 20))
            return cached;

        var sample = await rows.SampleAsync(workspace, entries, cancellationToken);
        var examples = Array.ConvertAll(sample.Rows, row => new LabeledRow(
            row,
            labels.ClassOf(sample.Entries[row])
        ));
        var classes = labels.Classes.Count;
        var probabilities = await DedicatedThread.RunAsync(
            () => HeldOutPredictions.Of(sample.Features, examples, classes, cancellationToken),
            cancellationToken
        );
        var heldOut = examples
            .Zip(probabilities)
            .ToDictionary(
                row => sample.Entries[row.First.Row],
                row => (row.First.Class, row.Second)
            );
        workspace.HeldOut = heldOut;
        return heldOut;
    }

    private static IEnumerable<(int Entry, string Reason)> Rank(
        EntryLabels labels,
        Dictionary<int, (int Class, float[] Probabilities)> heldOut
    )
    {
        var disputed = labels.Entries.Where(entry => LabelMark.IsDisputed(labels.MarksOf(entry)));
        foreach (var entry in disputed.OrderByDescending(labels.IsTied))
            yield return (
                entry,
                labels.IsTied(entry) ? "The labels are tied." : "People disagree."
            );

        var contradicted = heldOut
            .Where(row => labels.ClassOf(row.Key) >= 0)
            .Where(row => !Array.Exists(labels.MarksOf(row.Key), mark => mark.IsDecision))
            .Select(row =>
                (
                    Entry: row.Key,
                    Given: row.Value.Probabilities[labels.ClassOf(row.Key)],
                    Best: row.Value.Probabilities.Max()
                )
            )
            .Where(row => row.Given < row.Best)
            .OrderBy(row => row.Given - row.Best);
        foreach (var (entry, given, best) in contradicted)
            yield return (
                entry,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"A classifier gives the current label a probability of {given:0%}, compared with {best:0%} for another class."
                )
            );
    }

    private static QueuedRow Explain(
        QueuedRow row,
        int entry,
        EntryLabels labels,
        Dictionary<int, (int Class, float[] Probabilities)> heldOut
    )
    {
        var given = labels.ClassOf(entry);
        var predicted = heldOut.TryGetValue(entry, out var found)
            ? Array.IndexOf(found.Probabilities, found.Probabilities.Max())
            : given;
        return row with
        {
            Label = given < 0 ? null : labels.Classes[given],
            Suggested = predicted == given ? null : labels.Classes[predicted],
            Annotators =
            [
                .. labels
                    .MarksOf(entry)
                    .Where(mark => mark.IsVote)
                    .Select(m => new AnnotatorLabel { Annotator = m.Annotator, Label = m.Label! }),
            ],
        };
    }

    private static IEnumerable<string> Notes(int checkedRows, int part, int parts)
    {
        if (checkedRows == 0)
            yield return $"Only rows on which annotators disagree are listed. The search for wrong labels needs at least {ActiveSelection.MinLabels} labeled rows outside the test split.";
        else if (parts > 1)
            yield return $"A classifier checked {checkedRows} labeled rows for wrong labels (part {part} of {parts}). To check the remaining rows, repeat the request with another 'part' number.";
    }
}
