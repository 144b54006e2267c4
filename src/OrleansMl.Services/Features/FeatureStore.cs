using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Features.Segments;

namespace OrleansMl.Services.Features;

/// <summary>
/// This silo's online feature store. Fetches the cluster's snapshot on first use, then swaps in each newer one atomically once it is fully
/// loaded. Thread-safe.
/// </summary>
public sealed partial class FeatureStore(
    IGrainFactory grains,
    FeatureViews views,
    ViewFiles files,
    IRowExpressions sql,
    IEventLog events,
    EventSignals signals,
    IProjects projects,
    ViewReadGuard guard,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<FeatureStore> logger
) : IDatabaseCache
{
    // Maximum number of entities per request.
    private const int MaxRows = 10_000;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxSnapshotLag = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RecentAge = TimeSpan.FromMinutes(10);
    private readonly Lock _lock = new();
    private volatile ServedFeatures? _current;
    private Task<ServedFeatures>? _first;

    /// <summary>Reads features for a set of entities.</summary>
    /// <exception cref="InvalidInputException">A feature is unknown or a key is missing.</exception>
    /// <exception cref="NotFoundException">A view does not exist.</exception>
    /// <exception cref="UnavailableException">A view isn't published yet.</exception>
    public async Task<FeatureResponse> ReadAsync(
        FeatureRequest request,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        foreach (var view in ViewsOf(request.Features))
            ChangeNotes.Require(ResourceKind.FeatureView, view);

        var reading = await FindAsync(request.Features, ChangeNotes.Grant, cancellationToken);
        RequireRows(request.Rows.Count);
        var at = MomentOf(request.At);
        List<IReadOnlyList<string?>> rows = [];
        foreach (var keys in request.Rows)
        {
            var texts = new FeatureTextSink(reading.Features);
            reading.Read(keys.ToDictionary(key => key.Key, key => (string?)key.Value), at, texts);
            rows.Add(texts.Values);
        }
        return new FeatureResponse
        {
            Snapshot = reading.Snapshot,
            Features = [.. reading.Features.Select(feature => feature.Feature)],
            Rows = rows,
        };
    }

    /// <summary>Returns the views that features such as <c>carriers</c> and <c>carriers:late_share</c> belong to.</summary>
    /// <exception cref="InvalidInputException">The list or one of its entries is null.</exception>
    public static IEnumerable<string> ViewsOf(IReadOnlyList<string?>? features) =>
        (features ?? [null]).Select(feature =>
            feature?.Split(':')[0]
            ?? throw new InvalidInputException(
                "features: expected a list of strings such as 'carriers:late_share', but the list or one of its entries is null."
            )
        );

    /// <summary>Prepares a lookup of features in a single snapshot.</summary>
    /// <param name="features">Such as <c>carriers</c> and <c>carriers:late_share</c>.</param>
    /// <param name="caller">The caller that receives the values; null for the cluster itself.</param>
    /// <exception cref="AccessRefusedException">A view holds a model's records, and the caller may only predict.</exception>
    public async ValueTask<FeatureReading> FindAsync(
        IReadOnlyList<string> features,
        AccessGrant? caller,
        CancellationToken cancellationToken
    )
    {
        var served = await GetAsync(features, cancellationToken);
        if (caller is not null)
            await guard.RequireAsync(caller, served, ViewsOf(features), cancellationToken);

        return served.Read(features);
    }

    /// <summary>Converts a time, by default the current one, to a feature timestamp.</summary>
    public long MomentOf(DateTimeOffset? at) =>
        DatasetDates.Of((at ?? time.GetUtcNow()).UtcDateTime);

    /// <summary>Validates a request's row count.</summary>
    /// <exception cref="InvalidInputException">There are no rows, or too many.</exception>
    public static void RequireRows(int rows)
    {
        if (rows is < 1 or > MaxRows)
            throw new InvalidInputException($"rows: expected 1 to {MaxRows:N0}, got {rows:N0}.");
    }

    /// <summary>Gets the currently served snapshot.</summary>
    internal ValueTask<ServedFeatures> GetAsync(CancellationToken cancellationToken) =>
        _current is { } current ? new(current) : new(BeginAsync(cancellationToken));

    /// <summary>Gets the served snapshot, first catching up with the cluster if it lacks the requested views, and with the topics of consistent ones.</summary>
    internal async ValueTask<ServedFeatures> GetAsync(
        IReadOnlyList<string> features,
        CancellationToken cancellationToken
    )
    {
        var served = await GetAsync(cancellationToken);
        if (!served.Knows(features))
            served = await CatchUpAsync(cancellationToken);

        served.RequireSources(projects, features);
        if (await served.ReadAcknowledgedAsync(features, cancellationToken))
            return served;

        return served == _current
            ? throw new UnavailableException(
                "This silo is stopping, and reads no more events. Try again."
            )
            : await GetAsync(features, cancellationToken);
    }

    /// <summary>
    /// Waits for what was published before a recent time. An earlier publication has arrived, unless there is an outage, during which
    /// the silo must keep serving.
    /// </summary>
    internal async ValueTask CatchUpAsync(
        DateTimeOffset publishedBefore,
        CancellationToken cancellationToken
    )
    {
        if (time.GetUtcNow() - publishedBefore < RecentAge)
            await CatchUpAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        lock (_lock)
        {
            _first = null;
            _current = null;
        }
    }

    // Read-your-writes: a view reported as published must be visible on every silo.
    private async Task<ServedFeatures> CatchUpAsync(CancellationToken cancellationToken)
    {
        var there = await Snapshots.GetAsync();
        var began = time.GetTimestamp();
        var served = await GetAsync(cancellationToken);
        while (served.Number < there.Number && time.GetElapsedTime(began) < MaxSnapshotLag)
        {
            await Task.Delay(Tick, time, cancellationToken);
            served = await GetAsync(cancellationToken);
        }
        return served;
    }

    private async Task<ServedFeatures> BeginAsync(CancellationToken cancellationToken)
    {
        Task<ServedFeatures> first;
        lock (_lock)
        {
            // After a failure, the next caller retries.
            if (_first is null or { IsFaulted: true } or { IsCanceled: true })
                _first = Task.Run(FirstAsync, CancellationToken.None);
            first = _first;
        }
        return await first.WaitAsync(cancellationToken);
    }

    private async Task<ServedFeatures> FirstAsync()
    {
        var snapshot = await Snapshots.GetAsync();
        var served = await LoadAsync(snapshot, null);
        _current = served;
        _ = FollowAsync(served);
        return served;
    }

    private IFeatureSnapshotGrain Snapshots =>
        grains.GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key);

    private async Task FollowAsync(ServedFeatures now)
    {
        var stop = lifetime.ApplicationStopping;
        while (!stop.IsCancellationRequested && _current == now)
        {
            try
            {
                var snapshot = await Snapshots.WaitAsync(now.Number, stop);
                if (snapshot.Number == now.Number)
                    continue;
                var next = await LoadAsync(snapshot, now);
                Interlocked.CompareExchange(ref _current, next, now);
                // Readers of the previous snapshot are unaffected: files stay mapped and tails stay readable.
                foreach (var view in now.Views.Except(next.Views))
                    view.Dispose();
                now = next;
                LogServes(next.Number, next.Views.Count);
            }
            catch (Exception error)
            {
                if (stop.IsCancellationRequested)
                    break;
                LogBehind(error, now.Number);
                await Task.Delay(Pause, time, stop)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        foreach (var view in now.Views)
            view.Dispose();
    }

    private async Task<ServedFeatures> LoadAsync(FeatureSnapshot snapshot, ServedFeatures? before)
    {
        var stop = lifetime.ApplicationStopping;
        List<ServedView> served = [];
        // Load source views before derived views.
        foreach (var view in snapshot.Views.OrderBy(view => view.Dataset is null))
        {
            var known = before?.Views.FirstOrDefault(old =>
                old.Published.Id == view.Id
                && old.Published.GetFiles().SequenceEqual(view.GetFiles())
                && old.Published.Table == view.Table
                && old.Published.ErasedAt == view.ErasedAt
                && (old.Of is null || served.Contains(old.Of))
            );
            try
            {
                served.Add(known ?? await LoadAsync(view, served, before, stop));
            }
            catch (Exception error) when (error is NotFoundException or InvalidInputException)
            {
                // This view's source is gone. Keep serving the others.
                served.Add(new ServedView(view, null) { Error = error.Message });
            }
        }
        return new ServedFeatures(snapshot.Number, served, projects);
    }

    private async Task<ServedView> LoadAsync(
        PublishedView published,
        List<ServedView> served,
        ServedFeatures? before,
        CancellationToken stop
    )
    {
        if (published.Dataset is not null && published.File is null)
            return new ServedView(published, null);
        var view = published.Table is { } table
            ? await views.FindAsync(new ViewJob(published.Id, table), isForServing: true, stop)
            : await views.FindAsync(
                new FeatureSelection { View = published.Id },
                new FeaturePins { IsForServing = true },
                stop
            );
        if (published.File is null)
        {
            var of = view.Of is null
                ? null
                : served.Find(other => other.Published.Id == view.Of.Id);
            return new ServedView(published, view)
            {
                Of = of,
                Prepare = of is null
                    ? null
                    : () =>
                        sql.Prepare(
                            [
                                .. of.View.Features.Select(f => new DatasetColumn
                                {
                                    Name = f.Name,
                                    Kind = f.Kind,
                                }),
                            ],
                            view.Expressions
                        ),
            };
        }

        // Most segments outlive a publication, and mapping them again would touch every page.
        var earlier = before?.Views.FirstOrDefault(old => old.Published.Id == published.Id);
        var opened = await files.OpenAsync(
            view.Plan!,
            published.GetFiles(),
            earlier is null ? null : earlier.FindFile,
            stop
        );
        try
        {
            var mapped = opened.Segments.Files;
            if (!mapped[0].Layout.Kinds.SequenceEqual(view.Plan!.Layout.Kinds))
            {
                // A file in an outdated format may have other types, and is about to be published again.
                opened.Dispose();
                return new ServedView(published, null);
            }
            foreach (var file in mapped.Except(earlier?.Files?.Segments.Files ?? []))
                await Task.Run(file.Warm, stop);
            TopicTail? tail = null;
            if (
                view.Document.Topic is not null
                && TopicPosition.TryParse(published.Next ?? "", out var next)
            )
            {
                tail = new TopicTail(
                    view,
                    opened.Segments,
                    next,
                    events,
                    signals,
                    plan => new SourceRowConverter(plan, sql, published.HasExactKeys()),
                    token => RepublishAsync(published, token),
                    time,
                    logger
                );
                await tail.BeginAsync(stop);
            }
            return new ServedView(published, view) { Files = opened, Tail = tail };
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    /// <summary>Requests a new file for a view. Every silo submits the same work id, so it is written once.</summary>
    private Task<WorkSnapshot> RepublishAsync(PublishedView view, CancellationToken stop) =>
        grains
            .GetGrain<IWorkGrain>(
                projects.QualifyLike(
                    view.Name,
                    $"features-{Lineage.Derivations.HashOf(view.Id, $"{view.Table}")[..24]}"
                )
            )
            .SubmitAsync(PublishWork.SpecOf([view.Name]), stop);

    [LoggerMessage(LogLevel.Information, "Serving feature snapshot {Number} with {Count} views.")]
    private partial void LogServes(long number, int count);

    [LoggerMessage(
        LogLevel.Warning,
        "A newer feature snapshot could not be loaded; still serving snapshot {Number}, will retry."
    )]
    private partial void LogBehind(Exception error, long number);
}
