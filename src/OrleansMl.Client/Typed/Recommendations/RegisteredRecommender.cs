using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Client.Typed.Lifecycle;

namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>The recommender of <c>AddRecommender</c>. It sets its model up, and holds calls back until a version serves.</summary>
internal sealed class RegisteredRecommender<TRow, TUser, TItem> : IRecommender<TUser, TItem>
{
    private readonly OrleansMlContext _ml;
    private readonly RecommenderDefinition<TRow, TUser, TItem> _definition;
    private readonly Func<IServiceProvider, IEnumerable<TRow>> _rows;
    private readonly IRecommender<TUser, TItem> _recommender;
    private readonly FirstTraining _training;

    public RegisteredRecommender(
        IServiceProvider services,
        RecommenderDefinition<TRow, TUser, TItem> definition,
        Func<IServiceProvider, IEnumerable<TRow>> rows
    )
    {
        _ml = services.GetRequiredService<OrleansMlContext>();
        _definition = definition;
        _rows = rows;
        _recommender = _ml.Recommender<TUser, TItem>(definition.Name);
        _training = new(
            services,
            _ml,
            definition.Name,
            new(Fingerprints.OfClass(typeof(TRow)), definition.Fingerprint),
            definition.Options.AlwaysPromote
        );
        Setup = new(
            _ml,
            definition.Name,
            typeof(TRow),
            _recommender.WaitUntilReadyAsync,
            SetUpOnceAsync
        );
    }

    public BackgroundSetup Setup { get; }

    public Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) =>
        Setup.WaitUntilReadyAsync(cancellationToken);

    public async Task<Recommendation<TItem>> RecommendAsync(
        TUser user,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _recommender.RecommendAsync(user, options, cancellationToken);
    }

    public async Task<Recommendation<TItem>> RecommendForSessionAsync(
        IEnumerable<TItem> items,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _recommender.RecommendForSessionAsync(items, options, cancellationToken);
    }

    public async Task<Recommendation<TItem>> FindSimilarAsync(
        TItem item,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _recommender.FindSimilarAsync(item, options, cancellationToken);
    }

    public async Task WithdrawAsync(
        IEnumerable<TItem> items,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        await _recommender.WithdrawAsync(items, cancellationToken);
    }

    public async Task RestoreAsync(
        IEnumerable<TItem> items,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        await _recommender.RestoreAsync(items, cancellationToken);
    }

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TItem chosen,
        CancellationToken cancellationToken = default
    ) => _recommender.ReportOutcomeAsync(predictionId, chosen, cancellationToken);

    private async Task SetUpOnceAsync(CancellationToken stopping)
    {
        var name = _definition.Name;
        await _training.EnsureAsync(
            async scope =>
                (
                    await _ml.TrainRecommenderAsync(
                        FirstTraining.Require(_rows(scope)),
                        _definition.User,
                        _definition.Item,
                        name,
                        _definition.Options,
                        stopping
                    )
                )
                    .Result
                    .Run
                    .Version!
                    .Value
                    .Version,
            again: false,
            stopping
        );

        // A loop that is off although it has run was stopped on purpose.
        if (await _ml.Cluster.GetRetrainingAsync(name, stopping) is { Policy: null, Run: not null })
            BackgroundSetup.LogStopped(_ml.Logger, name);
        else
            await _ml.Cluster.StartRetrainingAsync(name, new(), stopping);
    }
}
