using OrleansMl.Federated.Core.Rounds.Robust;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>A round's changes in memory, for rules that look at them one by one.</summary>
internal sealed class LearningUpdates(float[][] changes) : IUpdateWindows
{
    public int Count => changes.Length;

    public long Elements => changes[0].Length;

    public void Read(int update, long offset, Span<float> into) =>
        changes[update].AsSpan((int)offset, into.Length).CopyTo(into);
}
