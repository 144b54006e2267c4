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

    private IClusterCalls Cluster => ml.Cluster;

    private string Name => definition.Name;

    /// <summary>Trains a version, unless one was trained for the class and the options.</summary>
    public Task TrainAsync(CancellationToken cancellationToken) =>
        _training.EnsureAsync(
            async scope =>
                (
                    await ml.TrainAsync(
                        FirstTraining.Require(rows(scope)),
                        definition.Selector,
                        Name,
                        definition.Training,
                        cancellationToken
                    )
                ).Run,
            cancellationToken
        );

    /// <summary>Turns continuous training on, and returns once requests are stored and the first calibration exists.</summary>
    public async Task StartLoopAsync(CancellationToken cancellationToken)
    {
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
        await WaitForKeptColumnsAsync(cancellationToken);
        if (definition.IsCalibrated && status is { Calibration: null, Run: { } run })
            await Cluster.WaitForCycleAsync(Name, run, cancellationToken);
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
        "Continuous training of model {Model} belongs to a later class, so this class's version {Version} is not updated. If this class is to stay, give that version the alias 'champion' and restart"
    )]
    private static partial void LogEarlierClass(ILogger logger, string model, int version);
}
