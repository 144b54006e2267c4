namespace OrleansMl.Services.Serving.Batching;

/// <summary>A source of work for <see cref="InferenceThreads"/>.</summary>
internal interface IInferenceWork
{
    /// <summary>The expected duration of the next run, in timestamp ticks.</summary>
    long ExpectedTicks { get; }

    /// <summary>Performs at most one run. Must not throw.</summary>
    void Run();
}
