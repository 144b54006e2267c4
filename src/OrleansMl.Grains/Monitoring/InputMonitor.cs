using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Checks a version's windows for broken inputs and rejected requests, and updates its alerts.</summary>
internal sealed partial class InputMonitor(
    InputReferences references,
    IOptions<WatchOptions> options,
    TimeProvider time,
    ILogger<InputMonitor> logger
)
{
    private const int LongBlockRows = 256;

    // Each estimate runs the model, and each fault is an alert.
    private const int MaxFaults = 8;

    /// <summary>Checks a window that has closed.</summary>
    public async Task<ModelWatchState> CloseAsync(
        ModelWatchState state,
        OpenWindows open,
        WatchPolicy policy,
        WindowCounts window,
        CancellationToken cancellationToken
    )
    {
        state = CheckRejections(state, open.Profile, window, isClosed: true);
        if (open.SampleOf(window.Window) is not { } sample)
            return state;
        if (await TryReadReferenceAsync(state, open, cancellationToken))
            state = await CheckWindowAsync(state, open, policy, window, sample, cancellationToken);
        return open.Profile.Sampling!.Dataset is null
            ? Learn(state, open.Profile, window, sample)
            : state;
    }

    /// <summary>Adds a window to the history of a version without reference rows.</summary>
    private ModelWatchState Learn(
        ModelWatchState state,
        VersionProfile profile,
        WindowCounts window,
        InputSample sample
    )
    {
        var stored = MonitoringWindowClosing.FindOrBegin(state, profile, window);
        var active = Active(state, profile, AlertKinds.Input);
        (state, var inputs) = TrafficHistories.Add(
            state,
            profile.Sampling!,
            stored.Inputs ?? new(),
            sample,
            active
        );
        state = With(state, stored with { Inputs = inputs });
        return inputs is not null
            ? state
            : Apply(
                state,
                active,
                [],
                "The change has lasted much longer than the requests before it, so it now counts as normal."
            );
    }

    private async Task<ModelWatchState> CheckWindowAsync(
        ModelWatchState state,
        OpenWindows open,
        WatchPolicy policy,
        WindowCounts window,
        InputSample sample,
        CancellationToken cancellationToken
    )
    {
        var plan = open.Profile.Sampling!;
        var start = open.Profile.BeginOf(window.Window);
        var end = open.Profile.BeginOf(window.Window + 1);
        var stored = MonitoringWindowClosing.FindOrBegin(state, open.Profile, window);
        var inputs = stored.Inputs ?? new();
        var active = Active(state, open.Profile, AlertKinds.Input);
        var alerts = active;
        var longRows = Math.Min(LongBlockRows, plan.MaxRows);

        var pooled = inputs.ShortBlocks.Add(plan, sample, start);
        var isLarge = InputSamples.CountRows(sample) >= longRows;
        if (isLarge)
            inputs = inputs with
            {
                Subtle = [.. alerts.Select(alert => alert.Id)],
                LongBlocks = inputs.LongBlocks with { Pending = null, Since = null },
            };
        else if (InputSamples.CountRows(pooled.Pending) < IncidentDetector.MinRows)
            inputs = inputs with { ShortBlocks = pooled };
        else
        {
            var found = await CheckAsync(open, policy, pooled, alerts, end, cancellationToken);
            var gone = alerts
                .ExceptBy(found.Alerts.Select(alert => alert.Id), alert => alert.Id)
                .ToLookup(alert => inputs.Subtle.Contains(alert.Id));
            alerts = [.. gone[true], .. found.Alerts];
            inputs = inputs with
            {
                ShortBlocks = found.Stream,
                // Rows from before a repair would raise the fault again.
                LongBlocks = gone.Contains(false)
                    ? inputs.LongBlocks with
                    {
                        Pending = null,
                        Since = null,
                    }
                    : inputs.LongBlocks,
                Subtle = [.. gone[true].Select(alert => alert.Id)],
                Harmless = found.Harmless,
            };
        }

        inputs = inputs with { LongBlocks = inputs.LongBlocks.Add(plan, sample, start) };
        if (InputSamples.CountRows(inputs.LongBlocks.Pending) >= longRows)
        {
            var found = await CheckAsync(
                open,
                policy,
                inputs.LongBlocks,
                alerts,
                end,
                cancellationToken
            );
            var gross = alerts.Where(alert => !inputs.Subtle.Contains(alert.Id)).ToList();
            var subtle = found
                .Alerts.ExceptBy(gross.Select(alert => alert.Id), alert => alert.Id)
                .ToList();
            alerts = [.. gross, .. subtle];
            inputs = inputs with
            {
                ShortBlocks = isLarge ? found.Stream : inputs.ShortBlocks,
                LongBlocks = found.Stream,
                Subtle = [.. subtle.Select(alert => alert.Id)],
                Harmless = found.Harmless,
            };
        }

        return Apply(With(state, stored with { Inputs = inputs }), active, alerts);
    }

    /// <summary>Raises the alerts that do not wait for their window to close; returns the same state if there are none.</summary>
    /// <param name="hasMissingValues">Whether the counts have just shown many missing values.</param>
    public async Task<ModelWatchState> RaiseEarlyAsync(
        ModelWatchState state,
        OpenWindows open,
        WatchPolicy policy,
        WindowCounts window,
        bool hasMissingValues,
        CancellationToken cancellationToken
    )
    {
        state = CheckRejections(state, open.Profile, window, isClosed: false);
        if (
            !hasMissingValues
            || open.SampleOf(window.Window) is not { } sample
            || !await TryReadReferenceAsync(state, open, cancellationToken)
        )
            return state;

        var stream = (
            MonitoringWindowClosing.FindOrBegin(state, open.Profile, window).Inputs ?? new()
        ).ShortBlocks;
        var active = Active(state, open.Profile, AlertKinds.Input);
        var pooled = stream.Add(
            open.Profile.Sampling!,
            sample,
            open.Profile.BeginOf(window.Window)
        );
        if (InputSamples.CountRows(pooled.Pending) < IncidentDetector.MinRows)
            return state;

        var found = await CheckAsync(
            open,
            policy,
            pooled,
            active,
            open.Profile.BeginOf(window.Window + 1),
            cancellationToken
        );
        var missing = InputAlerts.NameOf(IncidentCause.MissingValues);
        List<AlertSnapshot> alerts =
        [
            .. active.UnionBy(found.Alerts.Where(alert => alert.Cause == missing), alert =>
                alert.Id
            ),
        ];
        return alerts.Count == active.Count ? state : Apply(state, active, alerts);
    }

    /// <summary>Clears the diagnoses of a model whose policy no longer asks for them.</summary>
    /// <param name="kinds">The kinds to clear; by default all.</param>
    public ModelWatchState ClearAll(ModelWatchState state, params string[] kinds)
    {
        List<AlertSnapshot> active =
        [
            .. state.Alerts.Where(alert =>
                alert is { Kind: { } kind, ClearedAt: null }
                && (kinds.Length == 0 ? kind is not AlertKinds.Retraining : kinds.Contains(kind))
            ),
        ];
        return active.Count == 0
            ? state
            : Apply(state, active, [], "The policy no longer asks for this check.");
    }

    /// <summary>Replaces the active alerts of a kind that is diagnosed elsewhere.</summary>
    public ModelWatchState Replace(
        ModelWatchState state,
        string kind,
        IReadOnlyList<AlertSnapshot> next
    )
    {
        List<AlertSnapshot> active =
        [
            .. state.Alerts.Where(alert => alert.Kind == kind && alert.ClearedAt is null),
        ];
        List<AlertSnapshot> wanted =
        [
            .. next.ExceptBy(state.Alerts.Except(active).Select(alert => alert.Id), alert =>
                alert.Id
            ),
        ];
        return active.Count + wanted.Count == 0 ? state : Apply(state, active, wanted);
    }

    private static List<AlertSnapshot> Active(
        ModelWatchState state,
        VersionProfile profile,
        string kind
    ) =>
        [
            .. state.Alerts.Where(alert =>
                alert.Kind == kind
                && alert.ClearedAt is null
                && alert.Version == profile.Version.Version
            ),
        ];

    private static ModelWatchState With(ModelWatchState state, VersionWatchState version) =>
        state with
        {
            Versions = [.. state.Versions.Where(each => each.Version != version.Version), version],
        };

    private ModelWatchState Apply(
        ModelWatchState state,
        List<AlertSnapshot> active,
        IReadOnlyList<AlertSnapshot> next,
        string? reason = null
    ) =>
        MonitoringWindowClosing.Apply(
            state,
            DiagnosedAlerts.Change(active, next, time.GetUtcNow(), reason),
            active,
            options.Value
        );

    private ModelWatchState CheckRejections(
        ModelWatchState state,
        VersionProfile profile,
        WindowCounts window,
        bool isClosed
    )
    {
        var stored = MonitoringWindowClosing.FindOrBegin(state, profile, window);
        var active = Active(state, profile, AlertKinds.Rejections);
        var (inputs, alerts) = Rejections.Check(
            stored.Inputs ?? new(),
            profile,
            window,
            active,
            time.GetUtcNow()
        );
        if (isClosed)
            return Apply(With(state, stored with { Inputs = inputs }), active, alerts);

        // The rest of the window may be sound, so only a majority of rejections is reported at once.
        List<AlertSnapshot> urgent =
        [
            .. active.UnionBy(
                alerts.Where(alert => alert.Severity == AlertSeverities.Critical),
                alert => alert.Id
            ),
        ];
        return urgent.Count == active.Count ? state : Apply(With(state, stored), active, urgent);
    }

    private async Task<bool> TryReadReferenceAsync(
        ModelWatchState state,
        OpenWindows open,
        CancellationToken cancellationToken
    )
    {
        var plan = open.Profile.Sampling!;
        try
        {
            if (plan.Dataset is null)
            {
                var history = TrafficHistories.Find(state, plan)
                    ?? new TrafficLearning(plan).Begin();
                if (open.Reference?.Traffic?.History != history)
                    open.Reference = await DedicatedThread.RunAsync(
                        () => InputReferences.Learn(plan, history),
                        cancellationToken
                    );
            }
            else if (open.Unreadable is null)
                open.Reference ??= await references.ReadAsync(plan, cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or ArtifactNotFoundException)
        {
            open.Unreadable =
                $"Inputs are checked only for drift and missing values, because {open.Profile.Reference} cannot be read. {error.Message}";
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogUnread(error, open.Profile.Version.ToString());
        }
        return open.Reference is not null;
    }

    /// <summary>Checks a stream's pending rows, and returns the alerts that they show.</summary>
    private async Task<(
        List<AlertSnapshot> Alerts,
        BlockStream Stream,
        List<string> Harmless
    )> CheckAsync(
        OpenWindows open,
        WatchPolicy policy,
        BlockStream stream,
        List<AlertSnapshot> active,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        var (detector, probe) = open.Reference!;
        var traffic = open.Reference.Traffic;
        var profile = open.Profile;
        var block = InputSamples.ToColumns(profile.Sampling!, stream.Pending!);
        var memory = stream.Memory?.Count == block.Length ? stream.Memory : null;
        var findings = await DedicatedThread.RunAsync(
            () => detector.Check(traffic?.ToCodes(block) ?? block, memory),
            cancellationToken
        );

        var writer = new InputAlerts(profile);
        var now = time.GetUtcNow();
        List<AlertSnapshot> alerts = [];
        List<Incident> reported = [];
        List<string> harmless = [];
        foreach (
            var (rank, (fault, continued)) in new FaultGroups(profile, policy)
                .Of(findings, active)
                .Where(each =>
                    each.Active is not null || traffic?.Supports(each.Fault) is not false
                )
                .OrderBy(each => (each.Active is null, !each.Fault.IsCertain))
                .Index()
        )
        {
            // Further faults get their alerts in later blocks, and must not become normal meanwhile.
            if (continued is null && rank >= active.Count + MaxFaults)
            {
                reported.Add(fault);
                continue;
            }

            // The window in which a fault ends must not make it look small.
            if (continued?.Fraction > fault.Fraction)
            {
                alerts.Add(continued with { Until = end });
                reported.Add(fault);
                continue;
            }

            var isEstimated =
                probe is not null && rank < 2 * MaxFaults && traffic?.CanReplay(fault) is not false;
            var effect = isEstimated
                ? await references.EstimateAsync(profile.Version, probe!, fault, cancellationToken)
                : null;
            var newest = profile.Sampling!.ViewOf(fault) is { } view
                ? await references.FindNewestRowAsync(view)
                : null;
            var message = FaultText.Describe(profile.Sampling!, fault, effect, newest, now);
            if (continued is null && !InputAlerts.Matters(fault, effect))
            {
                harmless.Add(message);
                continue;
            }

            var since =
                fault.Cause is IncidentCause.LostRelation
                    ? stream.PreviousSince ?? stream.Since
                    : stream.Since;
            var alert = writer.ToAlert(fault, continued, effect, since!.Value, now);
            var hasSameCause = alert.Cause == InputAlerts.NameOf(fault.Cause);
            alerts.Add(
                alert with
                {
                    Message = hasSameCause ? message : alert.Message,
                    Until = end,
                }
            );
            reported.Add(fault);
        }
        return (
            alerts,
            new BlockStream { Memory = findings.Remember(reported), PreviousSince = stream.Since },
            harmless
        );
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The reference rows of {Version} could not be read, so one window is not checked for broken inputs."
    )]
    private partial void LogUnread(Exception error, string version);
}
