namespace OrleansMl.Services.Membership;

/// <summary>
/// Notices database links that break again soon after they recover. No break may last long enough to count as an outage, while TCP's
/// backoff holds a pooled connection through all of them. Not thread-safe.
/// </summary>
/// <param name="memory">How long a break is remembered.</param>
internal sealed class FlappingDatabase(TimeSpan memory, TimeProvider time)
{
    private readonly Dictionary<SiloAddress, Break> _breaks = [];

    /// <summary>Records the current reports, and returns a silo whose link is flapping, or null.</summary>
    public SiloAddress? Update(IReadOnlyDictionary<SiloAddress, LinkReport> reports)
    {
        foreach (var (silo, last) in _breaks.ToList())
        {
            if (time.GetElapsedTime(last.SeenAt) > memory)
                _breaks.Remove(silo);
            else if (reports.GetValueOrDefault(silo)?.DatabaseUp > TimeSpan.Zero)
                _breaks[silo] = last with { HasEnded = true };
        }

        foreach (
            var (silo, _) in reports.Where(report => report.Value.DatabaseDown > TimeSpan.Zero)
        )
        {
            var isRepeated =
                _breaks.TryGetValue(silo, out var last) && (last.HasEnded || last.IsRepeated);
            _breaks[silo] = new(time.GetTimestamp(), HasEnded: false, isRepeated);
        }

        return reports.Keys.FirstOrDefault(silo =>
            IsFlapping(silo) || reports[silo].IsDatabaseFlapping
        );
    }

    /// <summary>Returns whether the recorded reports have shown repeated breaks of a silo's link.</summary>
    public bool IsFlapping(SiloAddress silo) =>
        _breaks.TryGetValue(silo, out var last)
        && last.IsRepeated
        && time.GetElapsedTime(last.SeenAt) <= memory;

    private readonly record struct Break(long SeenAt, bool HasEnded, bool IsRepeated);
}
