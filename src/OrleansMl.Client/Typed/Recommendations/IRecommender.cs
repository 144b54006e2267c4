using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>Recommends items. Thread-safe; share one instance.</summary>
/// <typeparam name="TUser">The type of a user's ID: a string, an integer, an enum or a Guid.</typeparam>
/// <typeparam name="TItem">The type of an item's ID, likewise.</typeparam>
public interface IRecommender<in TUser, TItem>
{
    /// <summary>Returns the best items for a user. Every event that the model's topic has acknowledged counts. An unknown user gets popular items.</summary>
    /// <exception cref="InvalidInputException">An ID is null, or <typeparamref name="TItem"/> cannot hold one of the model's items.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<Recommendation<TItem>> RecommendAsync(
        TUser user,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Returns the best items for an anonymous session, from its items in the order in which they were taken. It may have none.</summary>
    /// <inheritdoc cref="RecommendAsync" path="/exception"/>
    Task<Recommendation<TItem>> RecommendForSessionAsync(
        IEnumerable<TItem> items,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Returns the items that users take with or after an item, without that item.</summary>
    /// <inheritdoc cref="RecommendAsync" path="/exception"/>
    Task<Recommendation<TItem>> FindSimilarAsync(
        TItem item,
        RecommendOptions<TItem>? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Hides items from all lists of all versions, without retraining.</summary>
    /// <exception cref="OrleansMlException">The caller lacks the role operator, or more than 10,000 items would be hidden.</exception>
    Task WithdrawAsync(IEnumerable<TItem> items, CancellationToken cancellationToken = default);

    /// <summary>Lets withdrawn items be recommended again.</summary>
    /// <exception cref="OrleansMlException">The caller lacks the role operator.</exception>
    Task RestoreAsync(IEnumerable<TItem> items, CancellationToken cancellationToken = default);

    /// <summary>Reports the item that the user chose to quality monitoring. It does not add an event to the user's history.</summary>
    /// <returns>False, with a logged warning, if the report came too late or the prediction was not stored.</returns>
    Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TItem chosen,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Waits until <c>AddRecommender</c> has a version and has turned continuous training on. That begins after the host's start, so do not
    /// await it in a startup task. Other recommenders only check that the model exists.
    /// </summary>
    /// <exception cref="OrleansMlException">The cluster rejected the rows, the options or the caller, or the run failed. The setup is still retried.</exception>
    Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;
}
