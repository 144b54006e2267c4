using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;

namespace OrleansMl.Federated.Tests.Rounds.Robust;

/// <summary>Collects what a rule writes, and fails when an element is written twice or never.</summary>
internal sealed class CombinedUpdate(long elements) : IWindowSink
{
    private readonly double[] _values = new double[elements];
    private readonly int[] _writes = new int[elements];

    public static double[] Of(IRobustRule rule, IReadOnlyList<float[]> updates, int threads = 1)
    {
        var windows = new MemoryUpdates(updates);
        var sink = new CombinedUpdate(windows.Elements);
        rule.Combine(
            windows,
            sink,
            threads == 1 ? InlineWorkers.Instance : new SeveralThreads(threads),
            TestContext.Current.CancellationToken
        );
        Assert.All(sink._writes, static writes => Assert.Equal(1, writes));
        return sink._values;
    }

    public void Write(long offset, ReadOnlySpan<double> delta)
    {
        delta.CopyTo(_values.AsSpan((int)offset));
        for (var i = 0; i < delta.Length; i++)
            Interlocked.Increment(ref _writes[(int)offset + i]);
    }

    private sealed class SeveralThreads(int threads) : IWorkers
    {
        public void ForEach(long count, Action<long> work) =>
            Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = threads }, work);
    }
}
