using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>In-process comparison counters for one live/shadow pair since the last collection. Thread-safe.</summary>
internal sealed class ShadowCounters(int version, int shadow)
{
    private readonly Lock _gate = new();
    private ShadowStatistics? _statistics;

    public void Add(Func<ShadowStatistics, ShadowStatistics> change)
    {
        lock (_gate)
            _statistics = change(
                _statistics ?? new ShadowStatistics { Version = version, Shadow = shadow }
            );
    }

    public ShadowStatistics? Take()
    {
        lock (_gate)
        {
            var taken = _statistics;
            _statistics = null;
            return taken;
        }
    }
}
