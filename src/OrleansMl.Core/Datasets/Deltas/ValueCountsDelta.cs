using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Deltas;

/// <summary>A column's value counts, relative to earlier ones.</summary>
/// <param name="Steps">The runs of unchanged counts; see <see cref="ListDelta{T}"/>.</param>
/// <param name="Values">The other values, relative to those that the runs skip, so that a value whose count changed is not spelled again.</param>
/// <param name="Counts">The counts of <paramref name="Values"/>.</param>
internal sealed record ValueCountsDelta(int[] Steps, ListDelta<string> Values, long[] Counts)
{
    public static ValueCountsDelta Between(
        IReadOnlyList<ValueCount> before,
        IReadOnlyList<ValueCount> after
    )
    {
        var changes = ListDelta<ValueCount>.BetweenSorted(
            before as ValueCount[] ?? [.. before],
            after,
            ValueCounts.Order
        );
        var values = Array.ConvertAll(changes.Added, each => each.Value);
        return new(
            changes.Steps,
            ListDelta<string>.Between(FindSkipped(changes.Steps, before), values),
            Array.ConvertAll(changes.Added, each => each.Count)
        );
    }

    public ValueCount[] Apply(IReadOnlyList<ValueCount> before)
    {
        var values = Values.Apply(FindSkipped(Steps, before));
        var changed = values.Zip(Counts, (value, count) =>
            new ValueCount { Value = value, Count = count }
        );
        return new ListDelta<ValueCount>(Steps, [.. changed]).Apply(before);
    }

    private static string[] FindSkipped(int[] steps, IReadOnlyList<ValueCount> before) =>
        [.. new ListDelta<ValueCount>(steps, []).FindDropped(before).Select(each => each.Value)];
}
