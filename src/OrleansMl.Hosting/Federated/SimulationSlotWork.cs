using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Simulation;
using OrleansMl.Hosting.Training;
using OrleansMl.Hosting.Training.Jobs;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Federated;

/// <summary>Holds a compute slot whose worker runs a simulation's devices, until the simulation's task has ended.</summary>
internal sealed class SimulationSlotWork(
    SupervisorServices services,
    LocalSimulationSlots slots,
    DeviceTokens tokens,
    IGrainFactory grains,
    ISiloStatusOracle silos,
    ISiloMetadataCache metadata
) : IWork<SimulationSlotTask, SimulationSlotState>
{
    private SlotDevices? _devices;
    private int _threads;

    public static WorkTraits Traits => new() { Title = "Train simulated devices", IsPart = true };

    public async Task<SimulationSlotState> RunAsync(
        WorkContext<SimulationSlotTask, SimulationSlotState> work,
        CancellationToken stop
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var parent = WaitForEndAsync(work.Document.Parent, end.Token);
        var worker = ServeAsync(work, end.Token);
        var first = await Task.WhenAny(parent, worker);
        await end.CancelAsync();
        await AwaitedWork.JoinAsync([parent, worker]);
        slots.Remove(work.Id);
        await first;
        if (await parent is WorkPhase.Succeeded)
            return new SimulationSlotState(work.Attempt, work.Slots[0], _threads);

        // A simulation that failed or was cancelled may be resumed, and can then resume only a cancelled task.
        await AwaitedWork
            .CancelAsync(grains.GetGrain<IWorkGrain>(work.Id), services.Time)
            .WaitAsync(stop);
        throw new OperationCanceledException("The simulation has ended.");
    }

    private async Task<WorkPhase?> WaitForEndAsync(string id, CancellationToken cancellationToken)
    {
        var grain = grains.GetGrain<IWorkGrain>(id);
        var task = await GrainRetry.CallAsync(
            () => grain.GetAsync(cancellationToken),
            services.Time,
            cancellationToken
        );
        while (task is { Phase: < WorkPhase.Succeeded, Revision: var seen })
            task = await GrainRetry.CallAsync(
                () => grain.WaitAsync(seen, cancellationToken),
                services.Time,
                cancellationToken
            );
        return task?.Phase;
    }

    private async Task ServeAsync(
        WorkContext<SimulationSlotTask, SimulationSlotState> work,
        CancellationToken stop
    )
    {
        using var slot = new SlotSession(services, work.Slots[0], work.Id, work.Attempt, stop);
        var outcome = await slot.RunAsync(
            await CreateJobAsync(work.Document, slot.Files, stop),
            receive: ReceiveAsync
        );

        // The next attempt looks for gateways again. If none ever responded, the cause is probably not an outage.
        var message = $"The simulated devices could not reach a gateway: {outcome.Error}";
        throw _devices is null
            ? new UnavailableException(message)
            : new AttemptLostException(message);

        Task ReceiveAsync(JobMessage received, WorkerChannel channel)
        {
            if (received is DeviceFinished finished)
                _devices!.Complete(finished);
            if (received is not DevicesReady ready)
                return Task.CompletedTask;

            _devices = new SlotDevices(services, channel, stop);
            _threads = ready.Threads;
            slots.Add(work.Id, _devices.RunAsync);
            return work.ReportAsync(
                0,
                checkpoint: new SimulationSlotState(work.Attempt, work.Slots[0], _threads)
            );
        }
    }

    private async Task<SimulationJob> CreateJobAsync(
        SimulationSlotTask task,
        AttemptFiles files,
        CancellationToken stop
    )
    {
        var id = task.Simulation.Dataset;
        var name = task.Simulation.Job;
        var dataset = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, stop)
            ?? throw new NotFoundException($"Dataset version {id} was not found.");
        var job = await grains.GetGrain<IFederatedJobGrain>(name).GetAsync(stop);
        var start = job?.Spec.Model.Start is { } version
            ? await grains.GetGrain<IModelVersionGrain>(version.ToString()).GetAsync(stop)
            : null;
        return new SimulationJob
        {
            Simulation = task.Simulation.Simulation,
            Job = name,
            Signature = start?.Signature,
            Dataset = dataset,
            ShardPaths = await files.FetchShardsAsync(dataset),
            ImagePacks = await files.FetchImagesAsync(dataset),
            Gateways = FindGateways(),
            Downloader = SimulatedFleet.Identify(
                task.Downloader,
                task.LabelSet,
                tokens,
                services.Time
            ),
        };
    }

    /// <summary>Returns this silo's gateway if it has one, and otherwise all gateways.</summary>
    private List<Uri> FindGateways()
    {
        var all = UrlsOf([silos.SiloAddress]) is [_] own
            ? own
            : UrlsOf(silos.GetApproximateSiloStatuses(onlyActive: true).Keys);
        return all.Count > 0
            ? all
            : throw new UnavailableException(
                "Simulated devices need a gateway, but no silo with the role 'gateway' is running."
            );

        List<Uri> UrlsOf(IEnumerable<SiloAddress> addresses) =>
            [
                .. addresses
                    .Select(silo =>
                        metadata
                            .GetSiloMetadata(silo)
                            .Metadata.GetValueOrDefault(SiloMetadataKeys.GatewayUrl)
                    )
                    .OfType<string>()
                    .Select(url => new Uri(url)),
            ];
    }
}
