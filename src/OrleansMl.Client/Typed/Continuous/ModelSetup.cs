using Microsoft.Extensions.Logging;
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

    private readonly FirstTraining _training = new(
        services,
        ml,
        definition.Name,
        new(definition.RowClass, definition.Fingerprint),
        definition.Training.AlwaysPromote
    );

    private readonly TrainingMarks _marks = new(definition.RowClass, definition.Fingerprint);
    private readonly FirstVersion<TRow, TLabel> _first = new(ml, definition);

    private IClusterCalls Cluster => ml.Cluster;

    private string Name => definition.Name;

    /// <summary>Trains a version, unless one was trained for the class and the options.</summary>
    public async Task TrainAsync(CancellationToken cancellationToken)
    {
        var served = await _first.FindServedAsync(cancellationToken);
        await _training.EnsureAsync(
            scope =>
                _first.TrainAsync(FirstTraining.Require(rows(scope)), served, cancellationToken),
            // A rule that was removed must stop serving.
            again: definition.Rule is null
                && served is { Lineage.IsRule: true }
                && served.RowClass == definition.RowClass,
            cancellationToken
        );
    }

    /// <summary>Lets the rule serve and turns the loop on, unless the model has a trained champion or belongs to a later class.</summary>
    /// <returns>Whether it did.</returns>
    public async Task<bool> StartRuleAsync(CancellationToken cancellationToken)
    {
        if (
            definition.Rule is null
            || await _first.FindServedAsync(cancellationToken) is { Lineage.IsRule: false }
        )
            return false;

        var model = await Cluster.FindModelAsync(Name, cancellationToken);
        if (model?.RowClasses?.FindEarlier(definition.RowClass) is not null)
            return false;

        if (_marks.Find(model) is null)
            await _first.RegisterAsync(cancellationToken);
        await StartLoopAsync(waits: false, cancellationToken);
        return true;
    }

    /// <summary>Whether the cluster has left the rule out of the settings, as it does until an upgrade is finished.</summary>
    public bool IsRuleDeferred { get; private set; }

    /// <summary>Turns continuous training on, and returns once requests are stored.</summary>
    /// <param name="waits">Whether to wait for the cycle that computes the first calibration, or compares a training with the rule.</param>
    public async Task StartLoopAsync(bool waits, CancellationToken cancellationToken)
    {
        IsRuleDeferred = false;
        var policy = (await Cluster.GetPolicyAsync(Name, cancellationToken)).Policy.Retraining;
        if (policy is { IsStopped: true })
        {
            BackgroundSetup.LogStopped(ml.Logger, Name);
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
        IsRuleDeferred = definition.Rule is not null && status.Policy is { HasRule: false };
        await WaitForKeptColumnsAsync(status.Policy ?? definition.Policy, cancellationToken);
        if (
            waits
            && status.Run is { } run
            && (
                (definition.IsCalibrated && status.Calibration is null)
                || (
                    status.IsRunning
                    && await _first.FindServedAsync(cancellationToken) is { Lineage.IsRule: true }
                )
            )
        )
            await Cluster.WaitForCycleAsync(Name, run, cancellationToken);
    }

    // Silos learn of a policy one by one, and a request without its key could get no outcome.
    private async Task WaitForKeptColumnsAsync(
        RetrainingPolicy policy,
        CancellationToken cancellationToken
    )
    {
        var columns = ColumnsOf(policy);
        for (var check = 0; check < MaxPolicyChecks && columns.Count > 0; check++)
        {
            var served = await Cluster.Inference.DescribeAsync(Name, null, cancellationToken);
            if (columns.IsSubsetOf(served.Signature?.KeptColumns ?? []))
                return;
            await Task.Delay(PolicyCheckInterval, TimeProvider.System, cancellationToken);
        }
    }

    private static HashSet<string> ColumnsOf(RetrainingPolicy policy) =>
        [
            .. policy
                .Keep.Append(policy.Key)
                .Append(policy.HasRule ? RetrainingPolicy.RuleColumn : null)
                .OfType<string>(),
        ];

    [LoggerMessage(
        LogLevel.Warning,
        "Continuous training of model {Model} belongs to a later class, so this class's version {Version} is not updated. If this class is to stay, run 'oml model alias {Model} champion {Version} --resume' and restart"
    )]
    private static partial void LogEarlierClass(ILogger logger, string model, int version);
}
