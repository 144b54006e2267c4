using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Trains a registered model or recommender once for its class and options, however often it starts.</summary>
internal sealed partial class FirstTraining(
    IServiceProvider services,
    OrleansMlContext ml,
    string name,
    TrainingMarks marks,
    bool alwaysPromote
)
{
    // Kept for a retry, in case only the alias could not be set.
    private int? _trained;

    private IClusterCalls Cluster => ml.Cluster;

    public static IEnumerable<TRow> Require<TRow>(IEnumerable<TRow>? rows) =>
        rows ?? throw new InvalidOperationException("The function 'rows' returned null.");

    /// <summary>Trains a version, unless one was trained for the class and the options.</summary>
    /// <param name="train">Gets a scope of its own, in which to read the rows, and returns the version.</param>
    /// <param name="again">Whether to train even so.</param>
    public async Task EnsureAsync(
        Func<IServiceProvider, Task<int>> train,
        bool again,
        CancellationToken cancellationToken
    )
    {
        var model = await Cluster.FindModelAsync(name, cancellationToken);
        if (!again && marks.Find(model) is { } version)
        {
            await FinishPromotionAsync(version, cancellationToken);
            return;
        }

        if (_trained is null || model?.HasVersion(_trained.Value) is not true)
        {
            await using var scope = services.CreateAsyncScope();
            _trained = await train(scope.ServiceProvider);
        }

        await marks.SetAsync(Cluster, name, _trained.Value, cancellationToken);
        _trained = null;
    }

    /// <summary>Decides a version that had to wait for a canary release or an approval. A decided one stays as it is, also after a rollback.</summary>
    private async Task FinishPromotionAsync(int number, CancellationToken cancellationToken)
    {
        if (
            await Cluster.FindVersionAsync(name, number, cancellationToken)
            is not {
                RowClass: not null,
                Promotion: { Promoted: false, Previous: not null, State: null },
                Lineage.Run: { } run,
            }
        )
            return;

        if (await Cluster.FindRunAsync(run.Value, cancellationToken) is null)
            return;

        RunPromotion promotion;
        do
        {
            promotion = await Cluster.PromoteAsync(
                run.Value,
                checkOnly: false,
                alwaysPromote,
                cancellationToken
            );
        } while (promotion.State is RunPromotionStates.Running);
        if (promotion.State is RunPromotionStates.Pending or RunPromotionStates.Rejected)
            LogNotServed(ml.Logger, name, number, promotion.Reason);
    }

    [LoggerMessage(LogLevel.Warning, "Version {Version} of model {Model} is not served: {Reason}")]
    private static partial void LogNotServed(
        ILogger logger,
        string model,
        int version,
        string reason
    );
}
