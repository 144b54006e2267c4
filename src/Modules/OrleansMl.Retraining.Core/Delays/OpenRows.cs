using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Retraining.Core.Screens;

namespace OrleansMl.Retraining.Core.Delays;

/// <summary>Chooses and labels the young predictions that an update's correction learns.</summary>
public static class OpenRows
{
    /// <summary>At most this many predictions are learned while they are young.</summary>
    public const int MaxPredictions = 20_000;

    /// <summary>Returns the rows to learn, oldest first.</summary>
    /// <param name="young">
    /// The predictions since <see cref="OutcomeDelays.MatureBefore"/>, oldest first, without the unobservable ones.
    /// An open one has no <see cref="OutcomeRow.Truth"/>.
    /// </param>
    /// <param name="dataset">The mature rows so far.</param>
    public static IReadOnlyList<OpenRow> Choose(
        OutcomeDelays delays,
        RetrainedTask task,
        DatasetManifest dataset,
        IReadOnlyList<OutcomeRow> young
    )
    {
        var rows = young
            .Where(row => OutcomeBatches.IsLearnedYoung(row.Identity))
            .TakeLast(MaxPredictions)
            .ToList();
        var reported = rows.FindAll(row => row.Truth is not null);
        var faults = new LabelScreen(task, reported, dataset).CheckRows();
        List<OpenRow> chosen = [];
        var last = -1;
        foreach (var row in rows)
        {
            if (row.Truth is not null)
                last++;

            // Faulty labels also distort what the silence of their neighbors implies.
            if (faults.Length == 0 || faults[Math.Max(last, 0)] is null)
                chosen.AddRange(Label(row));
        }

        return chosen;

        IEnumerable<OpenRow> Label(OutcomeRow row) =>
            row.Truth is not null
                ? [new(row, 1, IsImplied: false)]
                : delays
                    .Imply(row.Prediction.Value, row.Prediction.At)
                    .Select(each => new OpenRow(
                        row with
                        {
                            Truth = each.Label,
                        },
                        each.Weight,
                        IsImplied: true
                    ));
    }
}
