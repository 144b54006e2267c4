using OrleansMl.Federated.Core.Rounds.Robust;

namespace OrleansMl.Federated.Tests.Rounds.Robust;

internal sealed class MemoryUpdates(IReadOnlyList<float[]> updates) : IUpdateWindows
{
    public int Count => updates.Count;

    public long Elements => updates.Count == 0 ? 0 : updates[0].Length;

    public void Read(int update, long offset, Span<float> into) =>
        updates[update].AsSpan((int)offset, into.Length).CopyTo(into);
}
