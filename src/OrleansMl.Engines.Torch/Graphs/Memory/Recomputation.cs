namespace OrleansMl.Engines.Torch.Graphs.Memory;

/// <summary>
/// Gradient checkpointing (Chen et al. 2016, arXiv 1604.06174). While it is open, training passes keep only the values between their
/// segments. The loss's backward pass ends at the last of these, and <see cref="Backward"/> continues it.
/// </summary>
internal sealed class Recomputation
{
    private readonly Stack<RecordedSegment> _segments = [];

    /// <summary>Whether someone will call <see cref="Backward"/>. Otherwise, passes keep all activations.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether any segment waits for <see cref="Backward"/>.</summary>
    public bool HasSegments => _segments.Count > 0;

    /// <summary>Opens it until the result is disposed.</summary>
    public IDisposable Open()
    {
        IsOpen = true;
        return new Closer(this);
    }

    /// <summary>Takes ownership of a segment that has run.</summary>
    public void Add(RecordedSegment segment) => _segments.Push(segment);

    /// <summary>Repeats the segments from last to first, and adds their gradients to the parameters'.</summary>
    public void Backward()
    {
        while (_segments.TryPop(out var segment))
        {
            using (segment)
                segment.Backward();
        }
    }

    private sealed class Closer(Recomputation owner) : IDisposable
    {
        public void Dispose()
        {
            owner.IsOpen = false;
            while (owner._segments.TryPop(out var segment))
                segment.Dispose();
        }
    }
}
