using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Security;

/// <summary>Loads the cluster's keys before this silo's first call, and refreshes them periodically.</summary>
internal sealed partial class ClusterKeyRefresh(
    ClusterKeyRotation rotation,
    TimeProvider time,
    IOptions<ClusterTokenOptions> options,
    ILogger<ClusterKeyRefresh> logger
) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _loop = Task.CompletedTask;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(
            nameof(ClusterKeyRefresh),
            ServiceLifecycleStage.First,
            async cancellationToken =>
            {
                // Fail startup without keys, since other silos would reject this one's calls.
                await rotation.RefreshAsync(cancellationToken);
                _loop = time.RepeatAsync(
                    TimeSpan.FromSeconds(options.Value.RefreshSeconds),
                    RefreshAsync,
                    _stopping.Token
                );
            },
            async _ =>
            {
                await _stopping.CancelAsync();
                await _loop;
            }
        );

    public void Dispose() => _stopping.Dispose();

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await rotation.RefreshAsync(cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The cluster's keys could not be read; this silo uses its cached copy."
    )]
    private partial void LogFailed(Exception error);
}
