using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>The steps that bring a registered model into service. Each reads the cluster's state first, so any number of silos may repeat them.</summary>
internal sealed partial class ModelSetup<TRow, TLabel>(
    IServiceProvider services,
    OrleansMlContext ml,
    ModelDefinition<TRow, TLabel> definition,
    Func<IServiceProvider, IEnumerable<TRow>> rows
)
{
    private const int MaxPolicyChecks = 100;

    private static readonly TimeSpan PolicyCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly TrainingMarks _marks = new(definition.RowClass, definition.Fingerprint);

    // Kept for a retry, in case only the alias could not be set.
    private int? _trained;

    private IClusterCalls Cluster => ml.Cluster;

    private string Name => definition.Name;

    /// <summary>Trains a version, unless one was trained for the class and the options.</summary>
    public async Task TrainAsync(CancellationToken cancellationToken)
    {
        var model = await Cluster.FindModelAsync(Name, cancellationToken);
        if (_marks.Find(model) is { } version)
        {
            await FinishPromotionAsync(version, cancellationToken);
            return;
        }

        if (_trained is null || model?.HasVersion(_trained.Value) is not true)
        {
            await using var scope = services.CreateAsyncScope();
            var trained = await ml.TrainAsync(
                rows(scope.ServiceProvider)
                    ?? throw new InvalidOperationException("The function 'rows' returned null."),
                definition.Selector,
                Name,
                definition.Training,
                cancellationToken
            );
            _trained = trained.Run.Version!.Value.Version;
        }

        await _marks.SetAsync(Cluster, Name, _trained.Value, cancellationToken);
        _trained = null;
    }

    /// <summary>Turns continuous training on, and returns once requests are stored and the first calibration exists.</summary>
    public async Task StartLoopAsync(CancellationToken cancellationToken)
    {
        var policy = (await Cluster.GetPolicyAsync(Name, cancellationToken)).Policy.Retraining;
        if (policy is { IsStopped: true })
        {
            LogStopped(ml.Logger, Name);
            return;
        }

        // The settings name columns, so a silo with an earlier class must not replace them.
        var model = await Cluster.FindModelAsync(Name, cancellationToken);
        if (policy is not null && model?.RowClasses?.FindEarlier(definition.RowClass) is { } own)
        {
            LogEarlierClass(ml.Logger, Name, own.Version);
            return;
        }

        var status = await Cluster.StartRetrainingAsync(Name, definition.Policy, cancellationToken);
        await WaitForKeptColumnsAsync(cancellationToken);
        if (definition.IsCalibrated && status is { Calibration: null, Run: { } run })
            await Cluster.WaitForCycleAsync(Name, run, cancellationToken);
    }

    /// <summary>Decides a version that had to wait for a canary release or an approval. A decided one stays as it is, also after a rollback.</summary>
    private async Task FinishPromotionAsync(int number, CancellationToken cancellationToken)
    {
        if (
            await Cluster.FindVersionAsync(Name, number, cancellationToken)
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
                definition.Training.AlwaysPromote,
                cancellationToken
            );
        } while (promotion.State is RunPromotionStates.Running);
        if (promotion.State is RunPromotionStates.Pending or RunPromotionStates.Rejected)
            LogNotServed(ml.Logger, Name, number, promotion.Reason);
    }

    // Silos learn of a policy one by one, and a request without its key could get no outcome.
    private async Task WaitForKeptColumnsAsync(CancellationToken cancellationToken)
    {
        var columns = ColumnsOf(definition.Policy);
        for (var check = 0; check < MaxPolicyChecks && columns.Count > 0; check++)
        {
            var served = await Cluster.Inference.DescribeAsync(Name, null, cancellationToken);
            if (columns.IsSubsetOf(served.Signature?.KeptColumns ?? []))
                return;
            await Task.Delay(PolicyCheckInterval, TimeProvider.System, cancellationToken);
        }
    }

    private static HashSet<string> ColumnsOf(RetrainingPolicy policy) =>
        [.. policy.Keep.Append(policy.Key).OfType<string>()];

    [LoggerMessage(
        LogLevel.Warning,
        "Model {Model} does not learn from outcomes, because an operator stopped its continuous training. 'oml model retrain --continuous' starts it again"
    )]
    private static partial void LogStopped(ILogger logger, string model);

    [LoggerMessage(
        LogLevel.Warning,
        "Continuous training of model {Model} belongs to a later class, so this class's version {Version} is not updated. If this class is to stay, give that version the alias 'champion' and restart"
    )]
    private static partial void LogEarlierClass(ILogger logger, string model, int version);

    [LoggerMessage(LogLevel.Warning, "Version {Version} of model {Model} is not served: {Reason}")]
    private static partial void LogNotServed(
        ILogger logger,
        string model,
        int version,
        string reason
    );
}
