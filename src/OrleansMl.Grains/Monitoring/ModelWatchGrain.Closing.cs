using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.History;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Monitoring;

/// <content>Closes windows, and evaluates the alerts.</content>
internal sealed partial class ModelWatchGrain
{
    // Reading this many windows of predictions earns one more period's rest.
    private const int WindowsPerPeriod = 200;

    private (long Window, long Revision, int Alerts)? _diagnosed;
    private DateTimeOffset _nextDiagnosisAt;
    private bool _hasUndiagnosedOutcomes;
    private bool _hasRecentOutcomes;

    private void EnsureClosingTimer() =>
        _closingTimer ??= this.RegisterGrainTimer(
            CloseAsync,
            new GrainTimerCreationOptions(_options.ReportPeriod, _options.ReportPeriod)
            {
                KeepAlive = true,
            }
        );

    /// <summary>Closes the windows that are due and publishes pending notifications.</summary>
    private async Task CloseAsync(CancellationToken cancellationToken)
    {
        var exists = false;
        try
        {
            var route = await routes.GetAsync(Model, cancellationToken);
            exists = true;
            _hasPendingOutcomes = false;
            if (route.Serving.Policy.Watch is { } watch)
            {
                var diagnoses = DiagnosedAlerts.AreEnabled(watch);
                await RestoreAsync(cancellationToken);
                await CloseAsync(route.Serving.Policy, route.Model, diagnoses, cancellationToken);
                await RaiseEarlyAsync(watch, diagnoses, cancellationToken);
                if (watch.Quality is not null)
                    await EvaluateQualityAsync(watch, route.Model.Aliases, cancellationToken);
                if (diagnoses)
                    await DiagnoseQualityAsync(route.Serving, route.Model, cancellationToken);
                else
                    await CommitAsync(inputs.ClearAll(_state.Current));
            }
            else
            {
                _open.Clear();
                _isRestored = true;
            }

            await CheckpointAsync(isUrgent: _open.Values.All(open => open.IsEmpty));
            await PublishAsync(cancellationToken);
            await ExportQualityAsync(route, cancellationToken);
        }
        catch (NotFoundException) when (!exists)
        {
            // The model was deleted, so its open windows can never close.
            DeactivateOnIdle();
            return;
        }
        catch (Exception error)
        {
            LogFailed(error, Model);
            return;
        }

        if (
            _open.Values.All(o => o.IsEmpty)
            && _state.Current.Unpublished.Count == 0
            && !_hasPendingOutcomes
            && _exported.Count == 0
        )
        {
            _closingTimer?.Dispose();
            _closingTimer = null;
        }
    }

    private async Task CloseAsync(
        ServingPolicy serving,
        ModelSnapshot model,
        bool diagnoses,
        CancellationToken cancellationToken
    )
    {
        var watch = serving.Watch!;
        var now = time.GetUtcNow();
        var next = _state.Current;
        var done = new List<(OpenWindows Open, long Through)>();
        foreach (var (version, open) in _open)
        {
            var through = open.Profile.WindowOf(now - _options.ClosingGrace) - 1;
            var closed = open.Through(through);
            if (closed.Count == 0)
                continue;
            next = MonitoringWindowClosing.Close(
                next,
                open.Profile,
                watch,
                version,
                closed,
                now,
                _options,
                open.Problems
            );
            if (QualityPolicies.RetrainingOf(serving) is not null)
                next = MonitoringWindowClosing.InheritInputAlerts(next, version, earlier =>
                    _open
                        .GetValueOrDefault(earlier)
                        ?.Through(long.MaxValue)
                        .Any(window => window.Window >= closed[0].Window)
                        is true
                );
            foreach (var window in closed.Where(_ => diagnoses))
                next = await inputs.CloseAsync(next, open, watch, window, cancellationToken);
            next = ApplySilence(next, open, diagnoses);
            done.Add((open, through));
        }

        if (done.Count == 0)
            return;

        await _state.CommitAsync(next);
        foreach (var (open, through) in done)
        {
            // The last window of a deleted model can close after a successor has taken its name.
            if (model.IsServable(open.Profile.Version.Version))
                history?.Add(
                    open.Profile,
                    [.. open.Through(through).Where(window => window.Calls > 0)]
                );
            open.DropThrough(through);
        }
    }

    private async Task RaiseEarlyAsync(
        WatchPolicy watch,
        bool diagnoses,
        CancellationToken cancellationToken
    )
    {
        var next = _state.Current;
        foreach (var open in _open.Values)
        {
            // Only the next window to close: its closing would clear an alert that a later window had raised.
            if (open.Through(long.MaxValue) is not [var window, ..])
                continue;

            var raised = MonitoringWindowClosing.RaiseEarly(
                next,
                open.Profile,
                watch,
                window,
                time.GetUtcNow(),
                _options
            );
            var hasMissingValues = !ReferenceEquals(raised, next);
            next = diagnoses
                ? await inputs.RaiseEarlyAsync(
                    raised,
                    open,
                    watch,
                    window,
                    hasMissingValues,
                    cancellationToken
                )
                : raised;
            if (hasMissingValues)
                next = ApplySilence(next, open, diagnoses);
        }
        await CommitAsync(next);
    }

    private ModelWatchState ApplySilence(ModelWatchState state, OpenWindows open, bool diagnoses) =>
        MonitoringWindowClosing.ApplySilence(
            state,
            open.Profile.Version.Version,
            input =>
                diagnoses
                && open.Unreadable is null
                && TrafficHistories.IsChecked(state, open.Profile.Sampling, input),
            time.GetUtcNow()
        );

    private Task CommitAsync(ModelWatchState next) =>
        ReferenceEquals(next, _state.Current) ? Task.CompletedTask : _state.CommitAsync(next);

    /// <summary>Evaluates the default alerts on quality when outcomes have arrived, a window has closed, or an input's alert has changed.</summary>
    private async Task DiagnoseQualityAsync(
        ServingPolicySnapshot serving,
        ModelSnapshot model,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var watch = serving.Policy.Watch!;
        if (watch.Quality is not { } quality)
        {
            await CommitAsync(
                inputs.ClearAll(_state.Current, AlertKinds.Quality, AlertKinds.Labels)
            );
            return;
        }

        // The inputs come first, so that a broken one is not blamed on the model.
        var stillOpen = _open.Values.SelectMany(open =>
            open.Through(long.MaxValue)
                .Take(1)
                .Select(window => open.Profile.BeginOf(window.Window))
        );
        var waited = now - _options.ClosingGrace;
        var limit =
            watch.WindowSeconds <= quality.WindowSeconds ? stillOpen.Append(waited).Min() : waited;
        var through = QualityClock.Begin(quality, limit);
        var current = (
            through,
            serving.Revision,
            _state.Current.Alerts.Count(alert => alert.Kind is AlertKinds.Input)
        );
        if ((_hasUndiagnosedOutcomes || _diagnosed != current) && now >= _nextDiagnosisAt)
        {
            // Outcomes can be announced while they are read.
            _hasUndiagnosedOutcomes = false;
            _diagnosed = null;
            (var next, var windows, _hasRecentOutcomes) = await outcomes.DiagnoseAsync(
                model,
                _state.Current,
                serving.Policy,
                DateTimeOffset.FromUnixTimeSeconds(through),
                now,
                _options,
                cancellationToken
            );
            await CommitAsync(next);
            _diagnosed = current;
            _nextDiagnosisAt = now + (windows / WindowsPerPeriod * _options.ReportPeriod);
        }
        _hasPendingOutcomes |= _hasUndiagnosedOutcomes || _hasRecentOutcomes;
    }

    /// <summary>Evaluates the quality alerts for the outcome windows that have closed.</summary>
    private async Task EvaluateQualityAsync(
        WatchPolicy watch,
        IReadOnlyDictionary<string, int> aliases,
        CancellationToken cancellationToken
    )
    {
        (var next, _hasPendingOutcomes) = await outcomes.CloseAsync(
            Model,
            _state.Current,
            watch,
            aliases,
            time.GetUtcNow(),
            _options,
            cancellationToken
        );
        await CommitAsync(next);
    }
}
