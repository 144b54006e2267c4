namespace OrleansMl.Core.Training.Leakage;

/// <summary>Ranks and the statistics that the checks compute from them.</summary>
internal static class RankStatistics
{
    /// <summary>Returns the rows that have a value, in ascending order of it.</summary>
    public static int[] Sort(double[] values, IEnumerable<int> rows)
    {
        int[] sorted = [.. rows.Where(row => !double.IsNaN(values[row]))];
        Array.Sort(Array.ConvertAll(sorted, row => values[row]), sorted);
        return sorted;
    }

    /// <summary>Returns each row's rank among the given rows, from 0. Ties share their mean rank, and all other rows get NaN.</summary>
    public static double[] Ranks(double[] values, IEnumerable<int> rows)
    {
        var sorted = Sort(values, rows);
        var ranks = new double[values.Length];
        Array.Fill(ranks, double.NaN);
        for (int start = 0, end = 0; start < sorted.Length; start = end)
        {
            while (end < sorted.Length && values[sorted[end]] == values[sorted[start]])
                end++;
            foreach (var row in sorted.AsSpan(start..end))
                ranks[row] = (start + end - 1) / 2.0;
        }
        return ranks;
    }

    /// <summary>Returns the ROC AUC of a score in its better direction, with the standard error of Hanley and McNeil (1982).</summary>
    /// <param name="scores">A score for each of <paramref name="rows"/>.</param>
    /// <param name="rows">Rows of exactly two classes.</param>
    /// <param name="classes">Each row's class.</param>
    public static Estimate RocAuc(double[] scores, int[] rows, int[] classes)
    {
        var rare = rows.CountBy(row => classes[row]).MinBy(label => label.Value);
        var positives = (double)rare.Value;
        var negatives = (double)rows.Length - rare.Value;
        var ranks = Ranks(scores, rows);
        var rankSum = rows.Where(row => classes[row] == rare.Key).Sum(row => ranks[row]);
        var area = (rankSum - (positives * (positives - 1) / 2)) / (positives * negatives);
        area = Math.Max(area, 1 - area);

        var square = area * area;
        var variance =
            (area - square)
            + ((positives - 1) * ((area / (2 - area)) - square))
            + ((negatives - 1) * ((2 * square / (1 + area)) - square));
        return new Estimate(area, Math.Sqrt(Math.Max(0, variance) / (positives * negatives)));
    }
}
