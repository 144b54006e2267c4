using System.Collections.Concurrent;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Contracts;

namespace OrleansMl.Testing;

/// <summary>
/// A recommender whose lists come from a function, and which records its calls. Like a real one, it applies <c>Top</c>, <c>Exclude</c>,
/// <c>Candidates</c> and withdrawals. Thread-safe.
/// </summary>
/// <param name="recommend">Returns a user's items, the best first. It may throw to simulate an outage.</param>
/// <typeparam name="TUser">The type of a user's ID.</typeparam>
/// <typeparam name="TItem">The type of an item's ID.</typeparam>
public sealed class FakeRecommender<TUser, TItem>(Func<TUser, IEnumerable<TItem>> recommend)
    : IRecommender<TUser, TItem>
    where TItem : notnull
{
    private const int DefaultTop = 10;
    private const int MaxTop = 1_000;

    private readonly ConcurrentQueue<TUser> _users = new();
    private readonly ConcurrentDictionary<TItem, bool> _withdrawn = new();
    private readonly ConcurrentDictionary<string, bool> _ids = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TItem> _outcomes = new(StringComparer.Ordinal);

    /// <summary>Returns the items for a session's items, or for the one whose similar items are requested. Default: none.</summary>
    public Func<IReadOnlyList<TItem>, IEnumerable<TItem>> ForItems { get; init; } = _ => [];

    /// <summary>The users who got a list, in order.</summary>
    public IReadOnlyList<TUser> Users => [.. _users];

    /// <summary>The items that are withdrawn now.</summary>
    public IReadOnlyCollection<TItem> Withdrawn => [.. _withdrawn.Keys];

    /// <summary>The first reported item of each list, by its ID.</summary>
    public IReadOnlyDictionary<string, TItem> Outcomes => _outcomes;

    /// <inheritdoc/>
    public Task<Recommendation<TItem>> RecommendAsync(
        TUser user,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    ) =>
        FakeCalls.RunAsync(
            () =>
            {
                var list = Choose(recommend(Require(user)), events: 1, options ?? new());
                _users.Enqueue(user);
                return list;
            },
            cancellationToken
        );

    /// <inheritdoc/>
    public Task<Recommendation<TItem>> RecommendForSessionAsync(
        IEnumerable<TItem> items,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    ) =>
        FakeCalls.RunAsync(
            () =>
            {
                List<TItem> taken = [.. items.Select(Require)];
                var ranked = options?.Repeats is false
                    ? ForItems(taken).Except(taken)
                    : ForItems(taken);
                return Choose(ranked, taken.Count, options ?? new());
            },
            cancellationToken
        );

    /// <inheritdoc/>
    public Task<Recommendation<TItem>> FindSimilarAsync(
        TItem item,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    ) =>
        RecommendForSessionAsync(
            [item],
            (options ?? new()) with
            {
                Repeats = false,
            },
            cancellationToken
        );

    /// <inheritdoc/>
    public Task WithdrawAsync(
        IEnumerable<TItem> items,
        CancellationToken cancellationToken = default
    ) =>
        FakeCalls.RunAsync(
            () => items.Count(item => _withdrawn.TryAdd(Require(item), true)),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task RestoreAsync(
        IEnumerable<TItem> items,
        CancellationToken cancellationToken = default
    ) =>
        FakeCalls.RunAsync(
            () => items.Count(item => _withdrawn.TryRemove(Require(item), out _)),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TItem chosen,
        CancellationToken cancellationToken = default
    ) =>
        FakeCalls.RunAsync(
            () =>
            {
                Require(chosen);
                PredictionIds.Parse(predictionId, "fake");
                var isKnown = _ids.ContainsKey(predictionId!);
                if (isKnown)
                    _outcomes.TryAdd(predictionId!, chosen);
                return isKnown;
            },
            cancellationToken
        );

    /// <summary>Returns at once, since a fake needs no training.</summary>
    public Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) =>
        Task.CompletedTask;

    private static T Require<T>(T id) =>
        id ?? throw new InvalidInputException("Expected the ID of a user or an item, got null.");

    private Recommendation<TItem> Choose(
        IEnumerable<TItem> ranked,
        int events,
        RecommendOptions<TItem> options
    )
    {
        if (options.Top is < 1 or > MaxTop)
            throw FakeCalls.Reject($"Top: expected 1 to {MaxTop}, got {options.Top}.");

        var candidates = options.Candidates?.ToList();
        TItem[] items =
        [
            .. (candidates is null ? ranked : ranked.Intersect(candidates).Union(candidates))
                .Except(options.Exclude ?? [])
                .Where(item => !_withdrawn.ContainsKey(item))
                .Take(options.Top ?? candidates?.Count ?? DefaultTop),
        ];
        var id = FakeCalls.NewId();
        _ids[$"{id}"] = true;
        return new()
        {
            Items = items,
            Scores = items.Select((_, rank) => 1.0 / (rank + 1)).ToArray(),
            Events = events + options.History.Count(),
            Version = id.Version,
            Id = $"{id}",
        };
    }
}
