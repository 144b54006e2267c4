using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;
using OrleansMl.Services.Features.Segments;

namespace OrleansMl.Services.Features;

/// <summary>A view version served by this silo. Thread-safe.</summary>
/// <param name="published">The view's entry in the cluster's snapshot.</param>
/// <param name="view">The resolved view, or null if it is not yet readable.</param>
internal sealed class ServedView(PublishedView published, ResolvedFeatureView? view) : IDisposable
{
    private readonly ConcurrentBag<IRowProgram> _programs = [];

    public PublishedView Published => published;

    /// <summary>The view's events, indexed by key.</summary>
    public OpenedView? Files { get; init; }

    /// <summary>Topic events received since the file was written.</summary>
    public TopicTail? Tail { get; init; }

    /// <summary>The source view of a derived view.</summary>
    public ServedView? Of { get; init; }

    /// <summary>The view at the bottom, if its reads must include every acknowledged event; otherwise null.</summary>
    public ServedView? ConsistentRoot =>
        Of is null
            ? (Tail is not null && View.Document.Consistent is true ? this : null)
            : Of.ConsistentRoot;

    /// <summary>Compiles the view's expressions.</summary>
    public Func<IRowProgram>? Prepare { get; init; }

    /// <summary>The persistent error that prevents reading, if any.</summary>
    public string? Error { get; init; } = published.Facts?.Error;

    public bool IsReady => view is not null;

    /// <summary>The resolved view.</summary>
    /// <exception cref="UnavailableException">The view is not yet readable.</exception>
    public ResolvedFeatureView View =>
        view
        ?? throw new UnavailableException(
            Error is not null
                ? $"The feature view {published.Id} can't be read: {Error}"
                : $"The feature view {published.Id} is not published yet; try again in a moment."
        );

    /// <summary>The sources of the view.</summary>
    public IReadOnlyList<ResourceUse> Uses { get; } = [.. view?.Document.GetUses() ?? []];

    /// <summary>The indexes of all features.</summary>
    public int[] All { get; } = [.. Enumerable.Range(0, view?.Features.Count ?? 0)];

    /// <summary>Reads features of a key at a time in microseconds since 1970, including the events of exactly that time.</summary>
    public (FeatureStatus Status, long Time) Read<TSink>(
        IReadOnlyList<string?> parts,
        long at,
        int[] requested,
        ref TSink sink
    )
        where TSink : IFeatureSink => Read(parts, new FeatureReadTime(at), requested, ref sink);

    /// <summary>Reads one entity's features.</summary>
    /// <param name="parts">The unnormalized key components, in the view's order; null means missing.</param>
    /// <param name="at">The point in time.</param>
    /// <param name="requested">The feature indexes.</param>
    public (FeatureStatus Status, long Time) Read<TSink>(
        IReadOnlyList<string?> parts,
        FeatureReadTime at,
        int[] requested,
        ref TSink sink
    )
        where TSink : IFeatureSink
    {
        if (Of is not null)
            return Compute(parts, at, requested, ref sink);
        if (Files is null)
            throw new InvalidInputException(
                $"The features of {View.Id} are predictions of {View.Model} and cannot be looked up by key. Request a prediction from that model instead."
            );
        var plan = View.Plan!;
        var key = new FeatureKeys(plan.Keys, published.HasExactKeys()).Of(parts);
        if (key.IsEmpty)
        {
            FeatureReader.WriteAllMissing(requested, ref sink);
            return (FeatureStatus.Unseen, 0);
        }

        var hash = FeatureEvents.HashOf(key);
        return Tail is not null && Tail.TryFind(hash, key, out var events)
            ? plan.Reader.Read(events, at, requested, ref sink)
            : Files.Segments.Read(hash, key, at, requested, ref sink);
    }

    /// <summary>Returns one of the view's mapped files, or null if it has no such file.</summary>
    public IFeatureFile? FindFile(ArtifactId id) =>
        published
            .GetFiles()
            .Zip(Files?.Segments.Files ?? [])
            .FirstOrDefault(file => file.First == id)
            .Second;

    public void Dispose()
    {
        Tail?.Dispose();
        Files?.Dispose();
        foreach (var program in _programs)
            program.Dispose();
    }

    private (FeatureStatus Status, long Time) Compute<TSink>(
        IReadOnlyList<string?> parts,
        FeatureReadTime at,
        int[] requested,
        ref TSink sink
    )
        where TSink : IFeatureSink
    {
        var values = new ColumnBatch[Of!.All.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = ColumnBatch.Of(Of.View.Features[i].Kind, 1);
        var columns = new ColumnSink(values);
        var found = Of.Read(parts, at, Of.All, ref columns);
        var program = _programs.TryTake(out var free) ? free : Prepare!();
        var results = program.Run(values, 1);
        _programs.Add(program);
        for (var i = 0; i < requested.Length; i++)
            FeatureValues.WriteTo(results[requested[i]], 0, i, ref sink);
        return found;
    }
}
