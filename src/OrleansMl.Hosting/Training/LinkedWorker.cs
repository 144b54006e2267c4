namespace OrleansMl.Hosting.Training;

/// <summary>A worker process and the socket that it connects to. Disposing it kills the process.</summary>
internal sealed record LinkedWorker(WorkerLink Link, WorkerProcess Process) : IAsyncDisposable
{
    /// <summary>Starts a worker.</summary>
    public static LinkedWorker Start(SupervisorServices services)
    {
        var link = new WorkerLink(services.Directories.NextSocket());
        try
        {
            return new(link, services.Launcher.Start(link.Path, services.Options.Threads));
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Process.Kill();
        await Process.Exited;
        Process.Dispose();
        Link.Dispose();
    }
}
