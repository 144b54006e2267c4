using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>Writes a grain's catalog row after its state, and retries until the write succeeds.</summary>
internal sealed partial class CatalogPublisher(
    IGrainContext grain,
    ICatalog catalog,
    ILogger logger
)
{
    // Bounds how long a row stays stale after the catalog recovers from an outage.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
    private Func<CatalogChange>? _latest;
    private long _changes;
    private IGrainTimer? _retry;

    /// <summary>Creates a publisher from within a grain's constructor.</summary>
    public CatalogPublisher(IGrainBase grain, ICatalog catalog, ILogger logger)
        : this(grain.GrainContext, catalog, logger) { }

    /// <summary>Whether every change published so far has been written.</summary>
    public bool IsCurrent { get; private set; } = true;

    /// <summary>
    /// Writes the row, building it at write time. A failure is retried and not thrown, because the caller's state is
    /// already durable.
    /// </summary>
    public async Task PublishAsync(Func<CatalogChange> change)
    {
        // Grains also publish while they activate, which no call filter covers.
        using var culture = InvariantCultureScope.Enter();
        _latest = change;
        _changes++;
        IsCurrent = false;
        if (await TryAsync(CancellationToken.None))
            return;

        _retry ??= ((IGrainBase)grain.GrainInstance!).RegisterGrainTimer(
            async cancellationToken =>
            {
                if (await TryAsync(cancellationToken))
                {
                    _retry?.Dispose();
                    _retry = null;
                }
            },
            new GrainTimerCreationOptions(RetryAfter, RetryAfter)
            {
                Interleave = true,
                KeepAlive = true,
            }
        );
    }

    /// <summary>Creates a row whose summary is serialized with <see cref="ContractsJson"/>.</summary>
    public static CatalogEntry Row<T>(
        string kind,
        string key,
        string status,
        DateTimeOffset createdAt,
        T summary
    ) =>
        new(kind, key, status, createdAt, JsonSerializer.Serialize(summary, ContractsJson.Options));

    private async Task<bool> TryAsync(CancellationToken cancellationToken)
    {
        if (IsCurrent || _latest is not { } change)
            return true;

        var changesBefore = _changes;
        try
        {
            var (kind, key, row) = change();
            if (row is null)
                await catalog.RemoveAsync(kind, key, cancellationToken);
            else
                await catalog.UpsertAsync(row, cancellationToken);

            // If a newer change arrived during the write, this older row may have overwritten it.
            IsCurrent = _changes == changesBefore;
            return IsCurrent;
        }
        catch (Exception error)
        {
            LogPublishFailed(error, grain.GrainId, RetryAfter);
            return false;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The catalog row of {Grain} could not be written; trying again in {RetryAfter}."
    )]
    private partial void LogPublishFailed(Exception error, GrainId grain, TimeSpan retryAfter);
}
