using System.Collections.Concurrent;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Rounds;

namespace OrleansMl.Federated.Updates;

/// <summary>Caches round settings for this silo's gateway and leaves. Each round is fetched once, since it is immutable. Thread-safe.</summary>
internal sealed class RoundForms(IGrainFactory grains) : IDatabaseCache
{
    /// <summary>Far more than a silo's concurrent rounds. The cache is cleared when full.</summary>
    private const int MaxEntries = 1_000;

    private readonly ConcurrentDictionary<(string Job, int Round), RoundForm> _known = new();

    /// <summary>Gets an active round, or null if it has ended or does not exist.</summary>
    public async ValueTask<RoundForm?> FindAsync(
        string job,
        int round,
        CancellationToken cancellationToken
    )
    {
        if (_known.TryGetValue((job, round), out var known))
            return known;
        var brief = await grains
            .GetGrain<IFederatedRounds>(job)
            .GetRoundAsync(round, cancellationToken);
        return brief is null ? null : Keep(brief);
    }

    /// <summary>Gets the open round. Buffered updates count toward it, whatever their base round.</summary>
    public async ValueTask<RoundForm?> FindOpenAsync(
        string job,
        CancellationToken cancellationToken
    )
    {
        var brief = await grains
            .GetGrain<IFederatedRounds>(job)
            .GetRoundAsync(0, cancellationToken);
        return brief is null ? null
            : _known.TryGetValue((job, brief.Plan.Round), out var known) ? known
            : Keep(brief);
    }

    /// <inheritdoc/>
    public void DropCached() => _known.Clear();

    private RoundForm Keep(RoundBrief brief)
    {
        var job = brief.Plan.Job;
        var round = brief.Plan.Round;
        if (_known.Count >= MaxEntries)
            _known.Clear();
        // Keep the previous round for late updates.
        _known.TryRemove((job, round - 2), out _);
        return _known.GetOrAdd((job, round), static (_, brief) => new RoundForm(brief), brief);
    }
}
