using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

/// <content>
/// Records outcomes. Calls store theirs concurrently, so that they share commits. They also share the turns before and after, but only
/// one that has not begun, so each call sees every change that preceded it.
/// </content>
internal sealed partial class ModelTrafficGrain
{
    private static readonly TimeSpan FeedbackCleanupPeriod = TimeSpan.FromHours(1);

    private readonly HashSet<Task> _storing = [];
    private Task<FeedbackContext>? _nextContext;
    private Task? _nextEvaluation;
    private bool _hasUnreadOutcomes;
    private bool _hasUnreportedGroundTruth;
    private DateTimeOffset _feedbackCleanedAt;

    public async Task<FeedbackResult> FeedbackAsync(
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    )
    {
        await outcomeAccess.AuthorizeClientAsync(Model, outcomes, cancellationToken);

        var current = await (_nextContext ??= ReadFeedbackContextAsync());
        var storing = current.StoreAsync(outcomes, join, outcomeRows, time, cancellationToken);
        _storing.Add(storing);
        FeedbackResult result;
        try
        {
            result = await storing;
        }
        finally
        {
            _storing.Remove(storing);
        }

        // A repeated outcome may be one whose first call failed after its commit.
        var hasValues = result.Counted + result.Repeated + result.Corrected > 0;
        _hasUnreadOutcomes |= hasValues;
        var hasGroundTruth = result.Quality?.Joined + result.Quality?.Corrected > 0;
        _hasUnreportedGroundTruth |= hasGroundTruth;
        if (hasValues || hasGroundTruth)
            await (_nextEvaluation ??= EvaluateOutcomesAsync());

        var now = time.GetUtcNow();
        if (now - _feedbackCleanedAt > FeedbackCleanupPeriod)
        {
            _feedbackCleanedAt = now;
            await current.ForgetExpiredAsync(now, cancellationToken);
        }
        return result;
    }

    private async Task<FeedbackContext> ReadFeedbackContextAsync()
    {
        using var turn = await EnterSharedAsync();
        _nextContext = null;

        var serving = await SyncPolicyAsync(CancellationToken.None);
        var state = _state.Current;
        if (state.Policy is not { } policy)
            throw new ConflictException(
                $"Cannot record outcomes: the serving policy of model '{Model}' has neither watch.quality nor a traffic section. Add one of them first; an empty one is enough."
            );

        var model = await FindModelAsync(CancellationToken.None);
        return new(Model, serving.Policy, policy, state, model, feedback);
    }

    private async Task EvaluateOutcomesAsync()
    {
        using var turn = await EnterSharedAsync();
        _nextEvaluation = null;
        if (_hasUnreportedGroundTruth)
        {
            _hasUnreportedGroundTruth = false;
            await join.ReportAsync(Model, CancellationToken.None);
        }

        if (_hasUnreadOutcomes)
        {
            _hasUnreadOutcomes = false;
            await ReadOutcomesAsync(CancellationToken.None);
        }
        await EvaluateCanaryAsync(CancellationToken.None);
    }

    // Always yields, so that the caller's task is in its field before the turn clears that field.
    private async Task<IDisposable> EnterSharedAsync()
    {
        await Task.Yield();
        return await EnterAsync();
    }
}
