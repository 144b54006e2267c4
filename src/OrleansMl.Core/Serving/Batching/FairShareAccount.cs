namespace OrleansMl.Core.Serving.Batching;

/// <summary>A participant's accounting state in a <see cref="FairShare{T}"/>.</summary>
public sealed class FairShareAccount<T>(T owner)
    where T : class
{
    public T Owner { get; } = owner;

    internal static IComparer<FairShareAccount<T>> Order { get; } =
        Comparer<FairShareAccount<T>>.Create(
            (a, b) => a.Served != b.Served ? a.Served.CompareTo(b.Served) : a.Turn.CompareTo(b.Turn)
        );

    internal long Served { get; set; }

    internal long Turn { get; set; }

    internal bool IsWaiting { get; set; }
}
