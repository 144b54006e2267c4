namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>Receives an aggregated update window by window. Writes may be concurrent and in any order.</summary>
public interface IWindowSink
{
    /// <summary>Writes a window. Each element must be written exactly once.</summary>
    /// <param name="offset">The window's first element.</param>
    /// <param name="delta">The model delta, before the server optimizer's step.</param>
    void Write(long offset, ReadOnlySpan<double> delta);
}
