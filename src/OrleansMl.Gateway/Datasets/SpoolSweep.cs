using Microsoft.Extensions.Hosting;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Creates the spool at startup rather than on the first upload, so that leftovers are removed and an unwritable folder fails the start.</summary>
internal sealed class SpoolSweep(Spool spool) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        using var probe = spool.CreateFolder();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
