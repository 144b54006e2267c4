namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>Takes a combined update, window by window. Writes may come from several threads at once, and in any order.</summary>
public interface IWindowSink
{
    /// <summary>Takes a window. Every element has to be written once.</summary>
    /// <param name="offset">Its first element.</param>
    /// <param name="delta">What the model changes by, before the server's step.</param>
    void Write(long offset, ReadOnlySpan<double> delta);
}
