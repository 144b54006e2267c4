using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Grains.Monitoring;

/// <content>Saves the open windows, because a silo that has stopped cannot resend its counts.</content>
internal sealed partial class ModelWatchGrain
{
    private const double MaxCheckpointSeconds = 30;
    private const double CheckpointsPerWindow = 10;

    private bool _isRestored;
    private DateTimeOffset? _checkpointAt;

    public override async Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        gauges.Remove(Model);

        // A grain that deactivates itself was purged, or has failed to write.
        if (
            reason.ReasonCode
            is DeactivationReasonCode.ShuttingDown
                or DeactivationReasonCode.Migrating
        )
            await CheckpointAsync(isUrgent: true);
    }

    private async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (_isRestored)
            return;

        foreach (var report in _state.Current.Open)
        {
            try
            {
                await TakeAsync(report, cancellationToken);
            }
            catch (Exception error) when (error is NotFoundException or InvalidInputException)
            {
                // The version was deleted, or is now counted differently.
            }
        }
        _isRestored = true;
    }

    private async Task CheckpointAsync(bool isUrgent)
    {
        var now = time.GetUtcNow();
        _checkpointAt ??= now;
        var period = _open
            .Values.Select(open => open.Profile.WindowSeconds / CheckpointsPerWindow)
            .Append(MaxCheckpointSeconds)
            .Min();
        if (!_isRestored || (!isUrgent && now - _checkpointAt < TimeSpan.FromSeconds(period)))
            return;

        _checkpointAt = now;
        List<WatchReport> reports = [.. _open.Values.SelectMany(open => open.ToReports())];
        if (!Summarize(reports).SequenceEqual(Summarize(_state.Current.Open)))
            await _state.CommitAsync(_state.Current with { Open = reports });

        static IEnumerable<(string, int, long, long, long?)> Summarize(
            IEnumerable<WatchReport> all
        ) =>
            all.SelectMany(report =>
                report.Windows.Select(window =>
                    (
                        report.Reporter,
                        report.Version,
                        window.Window,
                        window.Calls,
                        window.Rejections?.Sum(count => count.Requests + count.Rows)
                    )
                )
            );
    }
}
