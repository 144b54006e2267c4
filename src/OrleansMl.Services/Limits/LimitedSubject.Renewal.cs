using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Core.Limits;

namespace OrleansMl.Services.Limits;

/// <content>The cluster's side: shares that are renewed, counts that are told, quotas that are set aside.</content>
public sealed partial class LimitedSubject
{
    private const long InitialQuotaRequest = 16;
    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<QuotaBlock> _abandoned = [];
    private UsageReport? _pending;
    private long _reports;
    private long _revision;
    private long _reportedAt;
    private long _measuredAt;
    private long _measuredRequests;
    private long _measuredRows;
    private long _measuredBytes;
    private double _demand;
    private double _requestsPerSecond;
    private double _rowsPerSecond;
    private long _usedAt;
    private long _seen;
    private UsageGrant? _left;

    /// <summary>Returns the last known daily and monthly request quota available to this silo; null means unlimited.</summary>
    public (long? Day, long? Month) QuotaLeft()
    {
        if (Volatile.Read(ref _left) is not { } told || Volatile.Read(ref _block) is not { } block)
            return default;
        return (told.DayRequestsLeft + block.Requests, told.MonthRequestsLeft + block.Requests);
    }

    /// <summary>Seconds until the day (UTC) ends.</summary>
    public long SecondsToTomorrow()
    {
        var utc = _time.GetUtcNow().UtcDateTime;
        return (long)Math.Ceiling((utc.Date.AddDays(1) - utc).TotalSeconds);
    }

    /// <summary>Seconds until the month (UTC) ends.</summary>
    public long SecondsToNextMonth()
    {
        var utc = _time.GetUtcNow().UtcDateTime;
        var month = new DateTime(utc.Year, utc.Month, 1, 0, 0, 0, DateTimeKind.Utc);
        return (long)Math.Ceiling((month.AddMonths(1) - utc).TotalSeconds);
    }

    /// <summary>Whether the subject holds a lease or has unreported usage.</summary>
    internal bool IsActive =>
        Volatile.Read(ref _share) is not null
        || _pending is not null
        || _abandoned.Count > 0
        || Volatile.Read(ref _requests) + Volatile.Read(ref _rejected) > 0;

    /// <summary>Renews the lease with the cluster, after which admission can be retried.</summary>
    /// <param name="requests">Requests that a caller waits for.</param>
    /// <param name="rows">Rows that a caller waits for.</param>
    public async Task RenewAsync(long requests, long rows, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // A waiting request is not counted yet. Without this, maintenance could release its lease as idle, which empties the buckets.
            _usedAt = _time.GetTimestamp();

            // The previous renewal may already have obtained enough.
            if ((requests > 0 || rows > 0) && IsEnough(requests, rows))
                return;
            await RequestLeaseAsync(requests, rows, release: false, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Renews the lease if in use and releases it if idle. Called in the background.</summary>
    internal async Task MaintainLeaseAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var now = _time.GetTimestamp();
            var count = Volatile.Read(ref _requests) + Volatile.Read(ref _rejected);
            if (count != _seen)
            {
                _seen = count;
                _usedAt = now;
            }
            var isIdle =
                InFlight == 0
                && _time.GetElapsedTime(_usedAt, now).TotalSeconds >= _options.LeaseSeconds;
            await RequestLeaseAsync(0, 0, isIdle, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Releases the lease and reports the final usage.</summary>
    internal async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            await RequestLeaseAsync(0, 0, release: true, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    private bool IsEnough(long requests, long rows)
    {
        var now = _time.GetTimestamp();
        if (Volatile.Read(ref _share) is not { Part: > 0 } share || now >= share.Until)
            return false;
        if (!Policy.HasQuotas())
            return true;
        return now < Volatile.Read(ref _exhaustedUntil)
            || (
                Volatile.Read(ref _block) is { } block
                && now < block.EndsAt
                && (!block.LimitsRequests || block.Requests >= requests)
                && (!block.LimitsRows || block.Rows >= rows)
            );
    }

    // The caller must hold _turn.
    private async Task RequestLeaseAsync(
        long requests,
        long rows,
        bool release,
        CancellationToken cancellationToken
    )
    {
        var requestedAt = _time.GetTimestamp();
        Measure(requestedAt);
        LimitRenewal renewal;
        lock (_gate)
        {
            var held = _share is { } share && requestedAt < share.Until ? share : null;
            var unused = release ? Drop(requestedAt) : 0;
            renewal = new LimitRenewal
            {
                Instance = _instance,
                Held = held?.Number ?? 0,
                Share = held?.Part ?? 0,
                Demand = _demand,
                Release = release,
                UnusedSeconds = held is null ? 0 : unused,
                Policy = _policy,
                Revision = _revision,
                // Resend a possibly delivered report unchanged until it is acknowledged.
                Report = _pending ??=
                    MakeReport(requests, rows, release, held is null, requestedAt),
            };
        }
        // Time out so that a hung call does not block other renewals. The same request is retried.
        var lease = await _source
            .RenewAsync(Name, renewal, cancellationToken)
            .WaitAsync(TimeSpan.FromSeconds(_options.WaitSeconds), _time, cancellationToken);
        var now = _time.GetTimestamp();
        lock (_gate)
        {
            if (lease.Grant is { } grant && _pending is not null)
                Take(grant, release, now);
            _pending = null;
            if (release)
                return;
            Replace(
                (
                    lease.Number,
                    lease.Share,
                    // Measure the lease from the request's start, since the cluster measures from its arrival.
                    requestedAt + (long)(lease.Seconds * _time.TimestampFrequency)
                ),
                lease.IdleSeconds,
                now
            );
        }
    }

    // The caller must hold the lock, so that returned quota cannot admit further requests.
    private double Drop(long now)
    {
        var unusedSeconds = _share?.Close(now) ?? 0;
        Volatile.Write(ref _share, null);
        if (_block is { } block)
            _abandoned.Add(block);

        Volatile.Write(ref _block, null);
        return unusedSeconds;
    }

    // The caller must hold the lock. Returns null if nothing needs reporting yet.
    private UsageReport? MakeReport(long requests, long rows, bool release, bool isFirst, long now)
    {
        var policy = _policy;
        if (_block is { } old && now >= old.EndsAt)
        {
            _abandoned.Add(old);
            Volatile.Write(ref _block, null);
        }
        var block = _block;
        var limitsRequests =
            policy.RequestsPerDay is not null || policy.RequestsPerMonth is not null;
        var limitsRows = policy.RowsPerDay is not null || policy.RowsPerMonth is not null;
        // A subject idle since the last report already has enough quota, or all that was available.
        var isUsed =
            isFirst
            || Volatile.Read(ref _requests) + Volatile.Read(ref _rows) + requests + rows > 0;
        var wantedRequests =
            release || !isUsed || !limitsRequests ? 0 : Wanted(_requestsPerSecond, block?.Requests);
        var wantedRows =
            release || !isUsed || !limitsRows ? 0 : Wanted(_rowsPerSecond, block?.Rows);
        var isDue =
            _time.GetElapsedTime(_reportedAt, now).TotalSeconds >= _options.FlushSeconds
            && Volatile.Read(ref _requests) + Volatile.Read(ref _rejected) > 0;
        if (
            !(release || isFirst || isDue)
            && _abandoned.Count == 0
            && wantedRequests + wantedRows + requests + rows == 0
        )
            return null;
        long returnedRequests = 0;
        long returnedRows = 0;
        // Drain the blocks before reading the counters, so that requests they admitted are counted in this report or the next.
        var day = block?.Day ?? default;
        foreach (var abandoned in _abandoned)
        {
            var (leftRequests, leftRows) = abandoned.Empty();
            returnedRequests += leftRequests;
            returnedRows += leftRows;
            day = day == default ? abandoned.Day : day;
        }
        _abandoned.Clear();
        _reportedAt = now;
        var used = new UsageCounts
        {
            Requests = Interlocked.Exchange(ref _requests, 0),
            Rows = Interlocked.Exchange(ref _rows, 0),
            Bytes = Interlocked.Exchange(ref _bytes, 0),
            Refused = Interlocked.Exchange(ref _rejected, 0),
        };
        _seen = 0;
        // Usage reported since the last measurement still counts toward the next one.
        _measuredRequests -= used.Requests;
        _measuredRows -= used.Rows;
        _measuredBytes -= used.Bytes;
        return new UsageReport
        {
            Instance = _instance,
            Number = ++_reports,
            Day = day,
            Used = used,
            ReturnedRequests = returnedRequests,
            ReturnedRows = returnedRows,
            WantedRequests = limitsRequests ? Math.Max(wantedRequests, requests) : 0,
            WantedRows = limitsRows ? Math.Max(wantedRows, rows) : 0,
            NeededRequests = limitsRequests ? Missing(requests, block?.Requests) : 0,
            NeededRows = limitsRows ? Missing(rows, block?.Rows) : 0,
        };
    }

    // The caller must hold the lock.
    private void Take(UsageGrant grant, bool release, long now)
    {
        var policy = _policy;
        if (_block is { } block && block.Day == grant.Day)
        {
            block.Add(grant.Requests, grant.Rows);
        }
        else
        {
            if (_block is { } old)
                _abandoned.Add(old);
            var made = new QuotaBlock(
                grant.Day,
                now + TicksToMidnight(),
                policy.RequestsPerDay is not null || policy.RequestsPerMonth is not null,
                policy.RowsPerDay is not null || policy.RowsPerMonth is not null,
                grant.Requests,
                grant.Rows
            );
            // A resent report's grant may arrive after the lease was released. Return it next time.
            if (release || !policy.HasQuotas())
            {
                if (grant.Requests > 0 || grant.Rows > 0)
                    _abandoned.Add(made);
                Volatile.Write(ref _block, null);
            }
            else
            {
                Volatile.Write(ref _block, made);
            }
        }
        Volatile.Write(ref _left, grant);
        if (grant.Exhausted.Length == 0)
        {
            Volatile.Write(ref _exhaustedUntil, long.MinValue);
            return;
        }
        Volatile.Write(ref _exhausted, grant.Exhausted);
        Volatile.Write(
            ref _exhaustedEnds,
            now + (long)(grant.ExhaustedSeconds * _time.TimestampFrequency)
        );
        // Other silos may return quota, so retry periodically rather than per request.
        Volatile.Write(
            ref _exhaustedUntil,
            now + (long)(_options.RenewSeconds * _time.TimestampFrequency)
        );
    }

    private void Measure(long now)
    {
        var seconds = _time.GetElapsedTime(_measuredAt, now).TotalSeconds;
        if (seconds < _options.RenewSeconds / 2)
            return;
        var policy = Policy;
        var requests = Total(ref _requests, ref _missedRequests, ref _measuredRequests);
        var rows = Total(ref _rows, ref _missedRows, ref _measuredRows);
        var bytes = Total(ref _bytes, ref _missedBytes, ref _measuredBytes);
        _measuredAt = now;
        // Moving average with weight 0.5: allocations adapt within a few renewals and survive one idle period.
        _requestsPerSecond = Smooth(_requestsPerSecond, requests / seconds);
        _rowsPerSecond = Smooth(_rowsPerSecond, rows / seconds);
        var demand = Math.Max(
            requests / seconds / (policy.RequestsPerSecond ?? double.MaxValue),
            rows / seconds / (policy.RowsPerSecond ?? double.MaxValue)
        );
        demand = Math.Max(demand, bytes / seconds / (policy.BytesPerSecond ?? double.MaxValue));
        if (policy.ConcurrentRequests is { } most)
            demand = Math.Max(demand, (double)InFlight / most);
        _demand = Smooth(_demand, demand);

        static double Smooth(double before, double value) => (before + value) / 2;
    }

    // Demand since the last measurement, including rejected requests.
    private static long Total(ref long counted, ref long missed, ref long measured)
    {
        var now = Volatile.Read(ref counted);
        var fresh = now - measured;
        measured = now;
        return fresh + Interlocked.Exchange(ref missed, 0);
    }

    private long Wanted(double perSecond, long? left)
    {
        var whole = Math.Max(
            InitialQuotaRequest,
            (long)Math.Ceiling(perSecond * 2 * _options.FlushSeconds)
        );
        return left is not { } there || there < whole / 2 ? whole - (left ?? 0) : 0;
    }

    private static long Missing(long needed, long? left) =>
        needed == 0 ? 0 : Math.Max(1, needed - (left ?? 0));

    private long TicksToMidnight()
    {
        var utc = _time.GetUtcNow().UtcDateTime;
        return (long)((utc.Date.AddDays(1) - utc).TotalSeconds * _time.TimestampFrequency);
    }
}
