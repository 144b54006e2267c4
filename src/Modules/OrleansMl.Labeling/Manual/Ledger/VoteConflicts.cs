namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>Ranks rows by the disagreement of labeling functions.</summary>
public static class VoteConflicts
{
    /// <summary>Returns the entries with votes for several classes, by descending vote entropy.</summary>
    /// <param name="index">The rows.</param>
    /// <param name="votes">For each function, each row's class, or -1.</param>
    /// <param name="classes">The number of classes.</param>
    public static int[] Rank(RowIndex index, IReadOnlyList<short[]> votes, int classes)
    {
        ArgumentNullException.ThrowIfNull(index);
        ArgumentNullException.ThrowIfNull(votes);

        short[][] functions = [.. votes];
        var entropies = new float[functions.Length == 0 ? 0 : functions[0].Length];
        var counts = new int[classes];
        for (var position = 0; position < entropies.Length; position++)
        {
            Array.Clear(counts);
            var total = 0f;
            foreach (var function in functions)
            {
                if (function[position] < 0)
                    continue;
                counts[function[position]]++;
                total++;
            }
            foreach (var count in counts)
                if (count > 0 && count < total)
                    entropies[position] -= count / total * MathF.Log(count / total);
        }

        return
        [
            .. Enumerable
                .Range(0, functions.Length == 0 ? 0 : index.Count)
                .Where(entry => entropies[index.PositionOf(entry)] > 0)
                .OrderByDescending(entry => entropies[index.PositionOf(entry)]),
        ];
    }
}
