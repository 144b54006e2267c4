namespace OrleansMl.Hosting.Training;

/// <summary>Starts worker processes.</summary>
internal interface IWorkerLauncher
{
    /// <summary>Whether the worker is installed. It ships as a separate package, which may be installed while the silo runs.</summary>
    bool IsInstalled { get; }

    /// <summary>Starts a worker that connects to the socket.</summary>
    /// <exception cref="InvalidOperationException">The program can't be started; the message names it.</exception>
    WorkerProcess Start(string socketPath, int threads);
}
