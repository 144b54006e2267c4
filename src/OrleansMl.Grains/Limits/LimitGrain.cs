using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Limits;

namespace OrleansMl.Grains.Limits;

/// <summary>
/// Divides the rate limit and quota of one key or model among silos. Allocations are in memory. After a failover, the
/// durable usage ledger shows which silos may still hold one, and those silos report its size when they renew.
/// </summary>
[GrainType("limit")]
internal sealed class LimitGrain(
    [PersistentState("limit", GrainStorageNames.Default)] IPersistentState<LimitState> state,
    TimeProvider time,
    IOptions<LimitOptions> options,
    IGrainContext context,
    ILogger<LimitGrain> logger
) : Grain, ILimitGrain
{
    // Longer than any renewal can take, so that a live silo is never considered lost.
    private static readonly TimeSpan SiloLossMargin = TimeSpan.FromMinutes(1);

    // The idle time assumed for an unused limit; long enough to fill every token bucket.
    private static readonly TimeSpan NeverUsedIdleTime = TimeSpan.FromDays(365);
    private readonly DurableState<LimitState> _state = new(state, context, logger);
    private LimitShares? _shares;

    // A silo that still holds an allocation reports at least this often.
    private TimeSpan MaxReportInterval =>
        TimeSpan.FromSeconds(options.Value.FlushSeconds + options.Value.LeaseSeconds);

    public async Task<LimitLease> RenewAsync(
        LimitRenewal renewal,
        CancellationToken cancellationToken
    )
    {
        // Restore the allocations before the report changes the ledger that they are derived from.
        var shares = _shares ??= RestoreShares();
        var grant = renewal.Report is { } report ? await ReportAsync(renewal, report) : null;

        var now = time.GetTimestamp();
        if (renewal.Release)
        {
            shares.Release(renewal.Instance, now, renewal.UnusedSeconds);
            return new LimitLease { Grant = grant };
        }

        var (number, share, idle) = shares.Renew(
            renewal.Instance,
            renewal.Held,
            renewal.Share,
            renewal.Demand,
            now
        );
        return new LimitLease
        {
            Number = number,
            Share = share,
            IdleSeconds = idle,
            Seconds = options.Value.LeaseSeconds,
            Grant = grant,
        };
    }

    public Task<UsageLedger> GetUsageAsync(CancellationToken cancellationToken) =>
        Task.FromResult(UsageLedgers.Roll(_state.Current.Ledger, time.GetUtcNow()));

    private async Task<UsageGrant> ReportAsync(LimitRenewal renewal, UsageReport report)
    {
        var ledger = _state.Current.Ledger;

        // Silos receive a policy change at different times; the highest revision wins.
        var isLatestPolicy = renewal.Revision >= ledger.Revision;
        var (next, grant) = UsageLedgers.Apply(
            ledger,
            report,
            isLatestPolicy ? renewal.Policy : ledger.Policy,
            time.GetUtcNow(),
            MaxReportInterval + SiloLossMargin
        );
        if (ReferenceEquals(next, ledger))
            return grant;

        if (isLatestPolicy)
            next = next with { Revision = renewal.Revision, Policy = renewal.Policy };
        if (renewal.Release)
            next = next with
            {
                Holdings =
                [
                    .. next.Holdings.Select(held =>
                        held.Instance == report.Instance ? held with { IsReleased = true } : held
                    ),
                ],
            };

        await _state.CommitAsync(new LimitState { Ledger = next });
        return grant;
    }

    private LimitShares RestoreShares()
    {
        var now = time.GetUtcNow();
        var holdings = _state.Current.Ledger.Holdings;
        var idle =
            holdings.Count == 0
                ? NeverUsedIdleTime
                : now - holdings.Max(held => held.SeenAt) - MaxReportInterval;
        return new LimitShares(
            Ticks(TimeSpan.FromSeconds(options.Value.LeaseSeconds)),
            Ticks(idle < TimeSpan.Zero ? TimeSpan.Zero : idle),
            holdings
                .Where(held => !held.IsReleased && held.SeenAt + MaxReportInterval > now)
                .Select(held => held.Instance),
            // Exceeds all lease numbers of earlier activations, unless the clock was set back.
            now.UtcTicks,
            time.GetTimestamp(),
            time.TimestampFrequency
        );
    }

    private long Ticks(TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);
}
