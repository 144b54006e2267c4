namespace OrleansMl.Core.Serving.Batching;

/// <summary>Work deferred and combined across the requests of a <see cref="RequestBurst"/>.</summary>
public interface IBurstWork
{
    /// <summary>Runs the work on the thread that read the requests. Failures are reported to the callers.</summary>
    void Run();
}
