using System.Net;
using System.Text.Json;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Events;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Windows;

/// <summary>Collects the training rows as past events, and declares the views that read them and the topic.</summary>
internal sealed class WindowHistory(IClusterCalls cluster, WindowEvents events) : IAsyncDisposable
{
    private const int MaxCheckedKeys = 50_000;
    private const double MinDistinctKeys = 0.9;

    private static readonly TimeSpan PublicationTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PublicationCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly RowSpool _spool = new();
    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private long _rows;

    public async ValueTask AddAsync(object row, CancellationToken cancellationToken)
    {
        var key = events.KeyOf(row, _rows);
        if (_rows++ < MaxCheckedKeys)
            _keys.Add(key);
        await _spool.AddAsync(events.Write(row), cancellationToken);
    }

    /// <summary>Stores the events as a dataset.</summary>
    public Task ImportAsync(string dataset, CancellationToken cancellationToken) =>
        ImportAsync(dataset, _spool.Hash, cancellationToken);

    private Task<DatasetManifest> ImportAsync(
        string dataset,
        string hash,
        CancellationToken cancellationToken
    )
    {
        var rows = Math.Min(_rows, MaxCheckedKeys);
        if (_keys.Count < MinDistinctKeys * rows)
            throw new InvalidInputException(
                Invariant(
                    $"Key: expected a different value in each row, because rows with equal keys count once in Windows, but {events.Key.Place} has {_keys.Count:N0} values in {rows:N0} rows."
                )
            );

        return cluster.ImportOnceAsync(dataset, _spool, events.Import, hash, cancellationToken);
    }

    /// <summary>Creates or updates the dataset, the topic and the views, and returns once the views can be read.</summary>
    /// <param name="run">The training. The views read the latest import, so rows that an earlier training had are imported again.</param>
    public async Task DeclareAsync(string run, CancellationToken cancellationToken)
    {
        await ImportAsync(events.Name, Fingerprints.Of(_spool.Hash, run), cancellationToken);
        await SaveViewsAsync(cancellationToken);
    }

    /// <summary>Like <see cref="DeclareAsync"/>, for a model without rows. An existing history stays.</summary>
    public async Task DeclareWithoutRowsAsync(CancellationToken cancellationToken)
    {
        if (await cluster.FindTopicAsync(events.Name, cancellationToken) is null)
        {
            // A dataset needs a row to have columns. This one is too old for any window.
            var row = events.Import.ColumnKinds!.ToDictionary(
                column => column.Key,
                column =>
                    column.Value switch
                    {
                        ColumnKind.Date => DateTime.UnixEpoch,
                        ColumnKind.Text => "none",
                        _ => (object)0,
                    }
            );
            await _spool.AddAsync(JsonSerializer.SerializeToUtf8Bytes(row), cancellationToken);
            await ImportAsync(events.Name, cancellationToken);
        }

        await SaveViewsAsync(cancellationToken);
    }

    private async Task SaveViewsAsync(CancellationToken cancellationToken)
    {
        // A new history reads the topic from its beginning, which must then still have the events that the windows reach.
        var hours = events.Longest.TotalHours + TopicSpec.Default.RetentionHours;
        var topic = await cluster.FindTopicAsync(events.Name, cancellationToken);
        if (!(topic?.RetentionHours >= hours))
            await cluster.PutTopicAsync(
                events.Name,
                (topic ?? TopicSpec.Default) with
                {
                    RetentionHours = hours,
                },
                cancellationToken
            );

        foreach (var (name, document) in events.Views)
            await cluster.SaveViewAsync(name, document, cancellationToken);
        foreach (var (name, _) in events.Views)
            await WaitForPublicationAsync(name, cancellationToken);
    }

    public ValueTask DisposeAsync() => _spool.DisposeAsync();

    private async Task WaitForPublicationAsync(string view, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var start = time.GetTimestamp();
        while (true)
        {
            var published = (await cluster.GetViewAsync(view, cancellationToken)).Published;
            if (published is { Error: null })
                return;
            if (published is not null || time.GetElapsedTime(start) > PublicationTimeout)
                throw new OrleansMlException(
                    HttpStatusCode.ServiceUnavailable,
                    OrleansMlErrorCodes.Unavailable,
                    $"Windows: the feature view '{view}' was not published. {published?.Error ?? "Its task may be waiting for a compute slot."}"
                );
            await Task.Delay(PublicationCheckInterval, time, cancellationToken);
        }
    }
}
