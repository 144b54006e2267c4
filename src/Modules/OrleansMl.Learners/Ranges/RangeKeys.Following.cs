using OrleansMl.Core.Events;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Ranges;

// Decides when the keys must be opened again for another version.
internal sealed partial class RangeKeys
{
    private static readonly TimeSpan BusyCheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleCheckPeriod = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FallbackPeriod = TimeSpan.FromMinutes(10);

    private volatile VersionObstacle? _obstacle;
    private long _checkedAt;
    private long _checkedPosition;
    private bool _isCheckDue;
    private long _stoppedAt = -1;
    private DateTimeOffset _fallbackUsedAt;
    private string? _fallbackReason;

    /// <summary>The inputs whose unit has changed, once that is found.</summary>
    public Dictionary<string, long>? Rescaled { get; private set; }

    public async ValueTask<bool> MustReopenAsync(int? wanted, CancellationToken cancellationToken)
    {
        if (Rescaled is not null || (wanted != Version && wanted != _obstacle?.Version))
            return true;
        if (wanted == Version)
        {
            _obstacle = null;
            return false;
        }

        var period = Position == _checkedPosition ? IdleCheckPeriod : BusyCheckPeriod;
        if (!_isCheckDue && _services.Time.GetElapsedTime(_checkedAt) < period)
            return false;

        _isCheckDue = false;
        _checkedAt = _services.Time.GetTimestamp();
        _checkedPosition = Position;
        if (await _services.TryBindAsync(_spec, _state.History!.Current, cancellationToken) is null)
            return true;

        var probe = new RangeProbe(_group, _session.Lease.Partition, Position, _services);
        var found = await new VersionCheck(probe, _state, Binding, _services).FindObstacleAsync(
            wanted!.Value,
            cancellationToken
        );

        // These keys stay on their version until they are replaced.
        _obstacle = found ?? _obstacle;
        return found is null;
    }

    // Ends a batch before the first event with the waiting version's fields, so that it is learned with that version.
    private async ValueTask StopAtNewFieldsAsync(
        EventBatch batch,
        CancellationToken cancellationToken
    )
    {
        if (_obstacle?.Candidate is not { } candidate)
            return;

        List<LoggedEvent> rejected =
        [
            .. batch.Items.Where(item => item.Error is not null).Select(item => item.Event),
        ];
        var retried = await EventBatch.PrepareAsync(
            rejected,
            candidate,
            _topic.Partitions,
            _services,
            cancellationToken
        );
        var extended = batch.Scored.Where(item =>
            _obstacle.Absent is { } absent && candidate.Model!.HasAny(item.Event, absent)
        );
        if (
            retried.Scored.Concat(extended.Take(1)).Min(item => (long?)item.Event.Position)
                is not { } first
            || first == _stoppedAt
        )
            return;

        _stoppedAt = first;
        _isCheckDue = true;
        batch.Items.RemoveAll(item => item.Event.Position >= first);
    }

    private void StoreFallbackUse()
    {
        lock (_cache.Gate)
        {
            if (
                _state.History is not { } history
                || _fallbackUsedAt - history.FallbackUsedAt < FallbackPeriod
            )
                return;
            history.FallbackUsedAt = _fallbackUsedAt;
        }
        ScheduleCheckpoint(_services.Options.Value.CheckpointPeriod);
    }

    private int[]? ListOtherVersions() =>
        _obstacle?.Candidate is null && _state.History?.Fallback is null
            ? null
            :
            [
                .. new[] { _obstacle?.Candidate?.Model!.Version, _state.History!.Fallback?.Version }
                    .Where(other => other?.Name == _spec.Model)
                    .Select(other => other!.Value.Version),
            ];
}
