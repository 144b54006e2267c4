using OrleansMl.Contracts.Labeling.Manual;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>Computes Krippendorff's alpha over all annotators, and Cohen's kappa for pairs of them.</summary>
public static class AgreementStatistics
{
    private const int MaxPairedAnnotators = 30;
    private const int MinReliableRows = 30;

    /// <summary>Measures the agreement on the rows that have at least two labels.</summary>
    public static LabelAgreement Of(IEnumerable<LabelMark[]> rows)
    {
        List<LabelMark[]> units =
        [
            .. rows.Where(marks => marks.Length > 1)
                .Select(marks => Array.FindAll(marks, mark => mark.IsVote))
                .Where(votes => votes.Length > 1),
        ];
        List<string> annotators =
        [
            .. units
                .SelectMany(votes => votes)
                .CountBy(vote => vote.Annotator)
                .OrderByDescending(count => count.Value)
                .ThenBy(count => count.Key, StringComparer.Ordinal)
                .Select(count => count.Key),
        ];

        var alpha = Alpha(units);
        return new LabelAgreement
        {
            Rows = units.Count,
            Conflicts = units.Count(votes => votes.Any(vote => vote.Label != votes[0].Label)),
            Alpha = alpha,
            Pairs = Pairs(units, [.. annotators.Take(MaxPairedAnnotators)]),
            Notes = [.. Notes(units.Count, alpha, annotators.Count)],
        };
    }

    // Alpha is 1 - observed / expected disagreement. A row with m labels contributes its ordered pairs with weight 1 / (m - 1).
    private static double? Alpha(List<LabelMark[]> units)
    {
        var observed = units.Sum(votes => UnequalPairs(votes) / (votes.Length - 1));
        var total = units.Sum(votes => (double)votes.Length);
        var expected = UnequalPairs(units.SelectMany(votes => votes));
        return expected == 0 ? null : 1 - ((total - 1) * observed / expected);
    }

    private static double UnequalPairs(IEnumerable<LabelMark> votes)
    {
        var total = 0.0;
        var equal = 0.0;
        foreach (var (_, count) in votes.CountBy(vote => vote.Label!))
        {
            total = total + count;
            equal = equal + ((double)count * count);
        }
        return (total * total) - equal;
    }

    private static List<AnnotatorPair> Pairs(List<LabelMark[]> units, HashSet<string> annotators)
    {
        var cells = units
            .Select(votes => Array.FindAll(votes, vote => annotators.Contains(vote.Annotator)))
            .SelectMany(votes =>
                votes.SelectMany(first =>
                    votes
                        .Where(other => string.CompareOrdinal(first.Annotator, other.Annotator) < 0)
                        .Select(second => (First: first, Second: second))
                )
            )
            .CountBy(pair => pair);
        return
        [
            .. cells
                .GroupBy(cell => (cell.Key.First.Annotator, cell.Key.Second.Annotator))
                .Select(pair =>
                    Pair([.. pair.Select(cell => (cell.Key.First, cell.Key.Second, cell.Value))])
                )
                .OrderByDescending(pair => pair.Rows)
                .ThenBy(pair => pair.First, StringComparer.Ordinal)
                .ThenBy(pair => pair.Second, StringComparer.Ordinal),
        ];
    }

    private static AnnotatorPair Pair(List<(LabelMark First, LabelMark Second, int Rows)> cells)
    {
        var rows = cells.Sum(cell => cell.Rows);
        var agreeing = cells.Where(cell => cell.First.Label == cell.Second.Label);
        var observed = agreeing.Sum(cell => (double)cell.Rows) / rows;

        var second = cells.ToLookup(cell => cell.Second.Label, cell => (double)cell.Rows);
        var chance = cells.Sum(cell => cell.Rows * second[cell.First.Label].Sum()) / rows / rows;
        return new AnnotatorPair
        {
            First = cells[0].First.Annotator,
            Second = cells[0].Second.Annotator,
            Rows = rows,
            Agreement = observed,
            Kappa = chance >= 1 ? null : (observed - chance) / (1 - chance),
        };
    }

    private static IEnumerable<string> Notes(int rows, double? alpha, int annotators)
    {
        if (rows == 0)
            yield return "No row has labels from two people yet. Ask a second person to label the same rows, with 'oml labeling next --order overlap' or the console's 'Second opinion' tab.";
        else if (alpha is null)
            yield return "Krippendorff's alpha is undefined, because everyone chose the same class for all of the compared rows.";
        else if (rows < MinReliableRows)
            yield return $"Fewer than {MinReliableRows} rows have labels from two people, so these statistics are rough.";

        if (annotators > MaxPairedAnnotators)
            yield return $"Pairwise agreement is shown only for the {MaxPairedAnnotators} most active of {annotators} people. Krippendorff's alpha includes everyone.";
    }
}
