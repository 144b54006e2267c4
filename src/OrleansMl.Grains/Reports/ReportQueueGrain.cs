using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Reports;

/// <summary>Keeps the queue of automatic reports. It calls no other grain, so a model's grain may wait for it.</summary>
[GrainType("report-queue")]
internal sealed class ReportQueueGrain(
    [PersistentState("report-queue", GrainStorageNames.Default)]
        IPersistentState<ReportQueueState> storage,
    IOptions<ReportOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<ReportQueueGrain> logger
) : Grain, IReportQueueGrain
{
    // Online learning and federated jobs register faster than reports are computed, and must not crowd out other models.
    private const int MaxPerModel = 3;
    private const int MaxPromotions = 1_000;

    // A report that crashes its silo, for example by exhausting memory, must not be retried indefinitely.
    private const int MaxAttempts = 2;
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    private readonly DurableState<ReportQueueState> _state = new(storage, context, logger);

    public Task AddAsync(ModelVersionId[] versions, CancellationToken cancellationToken)
    {
        var all = _state
            .Current.Reports.Concat(
                versions.Select(version => new QueuedReport { Version = version })
            )
            .DistinctBy(queued => queued.Version)
            .ToList();
        var kept = all.GroupBy(queued => queued.Version.Name)
            .SelectMany(model => model.TakeLast(MaxPerModel))
            .ToHashSet();
        return SetAsync(all.Where(kept.Contains).TakeLast(options.Value.QueueLimit));
    }

    public async Task<ModelVersionId?> TakeAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var reports = _state.Current.Reports;
        if (Array.Find(reports, queued => queued.LeasedUntil <= now) is not { } next)
            return null;

        var leased = next with { Attempts = next.Attempts + 1, LeasedUntil = now + Lease };
        await SetAsync(
            reports
                .Select(queued => queued == next ? leased : queued)
                .Where(queued => queued.Attempts < MaxAttempts)
        );
        return next.Version;
    }

    public Task CompleteAsync(ModelVersionId version, CancellationToken cancellationToken) =>
        SetAsync(_state.Current.Reports.Where(queued => queued.Version != version));

    public Task AddPromotionAsync(
        DeferredPromotion promotion,
        CancellationToken cancellationToken
    ) =>
        SetAsync(
            _state
                .Current.Promotions.Append(promotion)
                .DistinctBy(each => each.Task)
                .TakeLast(MaxPromotions)
        );

    public Task<DeferredPromotion[]> ListPromotionsAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_state.Current.Promotions);

    public Task RemovePromotionAsync(string task, CancellationToken cancellationToken) =>
        SetAsync(_state.Current.Promotions.Where(promotion => promotion.Task != task));

    private Task SetAsync(IEnumerable<QueuedReport> reports) =>
        _state.CommitAsync(_state.Current with { Reports = [.. reports] });

    private Task SetAsync(IEnumerable<DeferredPromotion> promotions) =>
        _state.CommitAsync(_state.Current with { Promotions = [.. promotions] });
}
