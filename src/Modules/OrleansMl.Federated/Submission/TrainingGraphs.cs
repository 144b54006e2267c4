using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Federated.Rounds;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Submission;

/// <summary>Gets a job's training graph from a compute slot, and decides when the job starts without one.</summary>
internal sealed class TrainingGraphs(
    IGrainFactory grains,
    TrainingSlots trainingSlots,
    IOptions<FederatedOptions> options,
    TimeProvider time,
    IDevicePackages? packages = null
)
{
    private const string NoSlot =
        "No silo in the cluster can train. Install the package orleansml-training (in a .NET app, OrleansMl.Training) on a silo with the role 'train'.";

    private IDevicePackages Packages =>
        packages ?? throw new InvalidInputException("This cluster cannot build training graphs.");

    /// <summary>Rejects a job whose graph cannot be built. Needs no compute slot.</summary>
    public async Task CheckAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Model.Graph is false)
            throw new InvalidInputException(
                "model.graph: expected true, got false. Imported models, pretrained encoders, image files and the keys that select what is trained all need a training graph."
            );

        if (spec.Model.Start is not null)
            await Packages.CheckAsync(RequestOf(spec), spec.Work.Batch, cancellationToken);
    }

    /// <summary>Checks whether the job has a valid graph, and the cluster a compute slot that can build it.</summary>
    public async Task<bool> CanBuildAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        try
        {
            await CheckAsync(spec, cancellationToken);
        }
        catch (InvalidInputException)
        {
            return false;
        }
        return (await trainingSlots.GetPoolAsync(cancellationToken)).Slots.Count > 0;
    }

    /// <summary>Builds the graph. If the job can do without it, a failure becomes a note.</summary>
    /// <param name="statistics">For a job that starts from its features, their statistics.</param>
    public async Task<(DevicePackage? Package, IReadOnlyList<string> Notes)> BuildAsync(
        FederatedSpec spec,
        bool isRequired,
        CancellationToken cancellationToken,
        FederatedStatistics? statistics = null
    )
    {
        if (isRequired || spec.Model.Graph is true || spec.Evaluation is { OnDevices: true })
        {
            await CheckAsync(spec, cancellationToken);
            return await RunAsync(spec, RequestOf(spec, statistics), cancellationToken);
        }

        if (spec.Model.Graph is false)
            return (null, []);

        var limit = options.Value.OptionalGraphTimeout;
        using var timeout = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        try
        {
            await CheckAsync(spec, linked.Token);
            return (await trainingSlots.GetPoolAsync(linked.Token)).Slots.Count > 0
                ? await RunAsync(spec, RequestOf(spec), linked.Token)
                : Without(NoSlot);
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or InvalidDataException
                        or ConflictException
                        or OverloadedException
            )
        {
            return Without(error.Message);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            await CancelAsync(spec);
            return Without(
                $"No compute slot built it within {limit.TotalSeconds:N0} s. To try again, cancel and resume the job."
            );
        }
    }

    /// <summary>Cancels the task that builds the graph, if it exists.</summary>
    public Task CancelAsync(FederatedSpec spec) =>
        packages?.CancelAsync(spec.Name, RequestOf(spec)) ?? Task.CompletedTask;

    private async Task<(DevicePackage?, IReadOnlyList<string>)> RunAsync(
        FederatedSpec spec,
        PackageRequest request,
        CancellationToken cancellationToken
    )
    {
        var slots = await GetSlotsAsync(cancellationToken);
        if (!slots.Any(static slot => slot is { Run: null, Work: null, Problem: null }))
            await grains
                .GetGrain<IFederatedRounds>(spec.Name)
                .ReportWaitingAsync(
                    0,
                    $"its training graph needs a free compute slot.{(slots.Count == 0 ? $" {NoSlot}" : "")}"
                );

        var package = await Packages.BuildAsync(spec.Name, request, cancellationToken);
        return (package, package.Notes);
    }

    private async Task<IReadOnlyList<SlotSnapshot>> GetSlotsAsync(
        CancellationToken cancellationToken
    ) =>
        (
            await grains
                .GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key)
                .GetAsync(cancellationToken)
        ).Slots;

    private static (DevicePackage?, IReadOnlyList<string>) Without(string reason) =>
        (
            null,
            [
                $"The job has no training graph, so only devices with their own training code can take part. {reason}",
            ]
        );

    private static PackageRequest RequestOf(
        FederatedSpec spec,
        FederatedStatistics? statistics = null
    ) =>
        new(spec.Model.Start, StatisticsRules.Apply(spec).ToJson(), spec.Seed)
        {
            Newton = Newton.VariantOf(spec),
            Declared =
                spec.Model.Features is not null && statistics is not null
                    ? DeclaredModels.Create(
                        TableFeatures.Of(spec.Model)!,
                        statistics,
                        spec.Cohort.Quorum
                    )
                    : null,
        };
}
