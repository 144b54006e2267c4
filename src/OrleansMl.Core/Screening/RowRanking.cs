using OrleansMl.Contracts.Datasets.Screening;

namespace OrleansMl.Core.Screening;

/// <summary>Orders rows by the evidence against their labels, and flags the first ones.</summary>
public sealed class RowRanking
{
    /// <summary>The expected fraction of wrong labels among the flagged rows.</summary>
    private const double MinPrecision = 0.65;

    private const double MinAutomaticScore = 0.05;

    /// <summary>Without signal, every row of a rare class would look like noise.</summary>
    private const double MinSkill = 0.03;

    /// <summary>Ranks all rows, the poisoned ones first.</summary>
    /// <param name="model">The fitted noise model.</param>
    /// <param name="labels">Each row's given class.</param>
    /// <param name="isPoisoned">Whether each row has a backdoor trigger.</param>
    /// <param name="minScore">The lowest score that is flagged; null chooses it from the scores.</param>
    public RowRanking(LabelNoiseModel model, int[] labels, bool[] isPoisoned, double? minScore)
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(labels);
        ArgumentNullException.ThrowIfNull(isPoisoned);
        var scored = Enumerable.Range(0, labels.Length).Select(model.ScoreRow).ToArray();
        int[] order =
        [
            .. Enumerable
                .Range(0, labels.Length)
                .OrderByDescending(row => isPoisoned[row])
                .ThenByDescending(row => scored[row].Score),
        ];
        var clean = order[isPoisoned.Count(poisoned => poisoned)..];

        HasSignal = model.Skill >= MinSkill;
        Accuracy = (double)clean.Count(row => scored[row].Predicted == labels[row]) / clean.Length;
        var flagged =
            order.Length
            - clean.Length
            + (HasSignal ? CountFlagged(clean.Select(row => scored[row].Score), minScore) : 0);
        Rows =
        [
            .. order.Select(
                (row, rank) =>
                {
                    var (score, predicted, alternative) = scored[row];
                    if (isPoisoned[row])
                        return new RankedRow(row, predicted, 1, SuspectReason.Backdoor);
                    return rank < flagged
                        ? new RankedRow(row, alternative, score, SuspectReason.Mislabeled)
                        : new RankedRow(row, predicted, score, null);
                }
            ),
        ];
    }

    /// <summary>The rows, most suspect first.</summary>
    public IReadOnlyList<RankedRow> Rows { get; }

    /// <summary>Whether the inputs predict the labels at all. If not, no row is flagged as mislabeled.</summary>
    public bool HasSignal { get; }

    /// <summary>The fraction of the rows without a trigger whose given label is the predicted one.</summary>
    public double Accuracy { get; }

    private static int CountFlagged(IEnumerable<double> descending, double? minScore)
    {
        if (minScore is { } least)
            return descending.TakeWhile(score => score >= least).Count();

        var count = 0;
        var sum = 0.0;
        foreach (var score in descending)
        {
            if (score < MinAutomaticScore || sum + score < MinPrecision * (count + 1))
                break;
            count = count + 1;
            sum = sum + score;
        }
        return count;
    }
}
