namespace OrleansMl.Core.Datasets.Deltas;

/// <summary>A list, expressed as runs of an earlier list and the items that the earlier list lacks.</summary>
/// <param name="Steps">Triples: how far to move in the earlier list, how many of its items to copy, and how many new items follow.</param>
/// <param name="Added">The new items, in order.</param>
internal sealed record ListDelta<T>(int[] Steps, T[] Added)
    where T : notnull
{
    private const int StepLength = 3;

    /// <summary>Compares two lists in any order.</summary>
    public static ListDelta<T> Between(
        IReadOnlyList<T> before,
        IReadOnlyList<T> after,
        IEqualityComparer<T>? comparer = null
    )
    {
        comparer ??= EqualityComparer<T>.Default;
        Dictionary<T, int> indexes = new(before.Count, comparer);
        for (var i = 0; i < before.Count; i++)
            indexes.TryAdd(before[i], i);

        return Between(before, after, comparer, item => indexes.GetValueOrDefault(item, -1));
    }

    /// <summary>Compares two sorted lists without hashing them. Items that are out of order only make the result larger.</summary>
    public static ListDelta<T> BetweenSorted(
        T[] before,
        IReadOnlyList<T> after,
        IComparer<T> order
    ) =>
        Between(before, after, EqualityComparer<T>.Default, item =>
            Array.BinarySearch(before, item, order)
        );

    public T[] Apply(IReadOnlyList<T> before)
    {
        var source = before as T[] ?? [.. before];
        var result = new T[Runs().Sum(run => run.Copied) + Added.Length];
        var written = 0;
        var taken = 0;
        foreach (var (start, copied, added) in Runs())
        {
            Array.Copy(source, start, result, written, copied);
            Array.Copy(Added, taken, result, written + copied, added);
            written += copied + added;
            taken += added;
        }
        return result;
    }

    /// <summary>Returns the items of the earlier list that are not copied.</summary>
    public IEnumerable<T> FindDropped(IReadOnlyList<T> before)
    {
        var next = 0;
        foreach (var (start, copied, _) in Runs().Order().Append((before.Count, 0, 0)))
        {
            for (; next < start; next++)
                yield return before[next];
            next = Math.Max(next, start + copied);
        }
    }

    private static ListDelta<T> Between(
        IReadOnlyList<T> before,
        IReadOnlyList<T> after,
        IEqualityComparer<T> comparer,
        Func<T, int> find
    )
    {
        List<int> steps = [];
        List<T> added = [];
        var position = 0;
        var i = 0;
        while (i < after.Count)
        {
            var found = find(after[i]);
            var start = found < 0 ? position : found;
            var end = start;
            for (
                ;
                i < after.Count && end < before.Count && comparer.Equals(before[end], after[i]);
                i++
            )
                end++;

            var firstAdded = i;
            for (; i < after.Count && find(after[i]) < 0; i++)
                added.Add(after[i]);

            steps.AddRange(start - position, end - start, i - firstAdded);
            position = end;
        }
        return new([.. steps], [.. added]);
    }

    private IEnumerable<(int Start, int Copied, int Added)> Runs()
    {
        var position = 0;
        for (var i = 0; i < Steps.Length; i += StepLength)
        {
            position += Steps[i];
            yield return (position, Steps[i + 1], Steps[i + 2]);
            position += Steps[i + 1];
        }
    }
}
