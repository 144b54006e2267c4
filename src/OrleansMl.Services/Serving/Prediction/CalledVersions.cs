using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>
/// Remembers which versions applications call by number, since no alias or policy shows that these are in use. A silo stores a version's
/// first call at once, and later ones at long intervals. Thread-safe.
/// </summary>
public sealed partial class CalledVersions(
    ICatalog catalog,
    IOptions<DeletionOptions> options,
    TimeProvider time,
    ILogger<CalledVersions> logger
)
{
    private const int MaxVersions = 20_000;
    private const int WritesPerPeriod = 100;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ModelVersionId, DateTimeOffset> _nextWrites = new();
    private readonly TimeSpan _period = TimeSpan.FromDays(options.Value.RecentCallDays);

    private TimeSpan Interval => _period / WritesPerPeriod;

    /// <summary>Notes a call without waiting for the database.</summary>
    public void Record(ModelVersionId version)
    {
        var now = time.GetUtcNow();
        if (_period == TimeSpan.Zero || _nextWrites.GetValueOrDefault(version) > now)
            return;

        if (_nextWrites.Count >= MaxVersions)
            _nextWrites.Clear();
        _nextWrites[version] = now + Interval;
        Task.Run(() => StoreAsync(version, now)).Ignore();
    }

    /// <summary>Lists a model's versions that were called recently, on any silo.</summary>
    public async Task<IReadOnlySet<string>> ListRecentAsync(
        string model,
        CancellationToken cancellationToken
    )
    {
        // The last call may have come up to one interval after the stored one.
        var since = time.GetUtcNow() - _period - Interval;
        var rows = await catalog.ListAllAsync(
            new(CatalogKinds.CalledVersion, [], $"{model}@"),
            cancellationToken
        );
        return rows.Where(row => row.CreatedAt > since).Select(row => row.Key).ToHashSet();
    }

    /// <summary>Forgets the calls of a purged version.</summary>
    public Task ForgetAsync(ModelVersionId version, CancellationToken cancellationToken) =>
        catalog.RemoveAsync(CatalogKinds.CalledVersion, $"{version}", cancellationToken);

    private async Task StoreAsync(ModelVersionId version, DateTimeOffset at)
    {
        try
        {
            await catalog.UpsertAsync(
                new(CatalogKinds.CalledVersion, $"{version}", "", at, "{}"),
                CancellationToken.None
            );
        }
        catch (Exception error)
        {
            _nextWrites[version] = at + RetryDelay;
            LogNotStored(error, version);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The call of {Version} could not be recorded; a later call will try again."
    )]
    private partial void LogNotStored(Exception error, ModelVersionId version);
}
