using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Work;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Grains.Tests.Work;

/// <summary>A cluster with the counting task registered.</summary>
internal sealed class WorkWorld : IAsyncDisposable
{
    private WorkWorld(GrainCluster cluster, FolderArtifacts files) =>
        (Cluster, Files) = (cluster, files);

    public GrainCluster Cluster { get; }

    public FolderArtifacts Files { get; }

    public static async Task<WorkWorld> StartAsync(
        Action<IServiceCollection>? configure = null,
        params TestSilo[] silos
    )
    {
        var files = new FolderArtifacts();
        var cluster = await GrainCluster.StartAsync(
            services =>
            {
                CountWork.Register(services);
                services.AddSingleton<IArtifactStore>(files);
                configure?.Invoke(services);
            },
            silos
        );
        return new WorkWorld(cluster, files);
    }

    public IWorkGrain Work(string id) => Cluster.Grains.GetGrain<IWorkGrain>(id);

    public IWorkItem Item(string id) => Cluster.Grains.GetGrain<IWorkItem>(Work(id).GetGrainId());

    public Task<WorkSnapshot> SubmitAsync(
        string id,
        int to = 3,
        double pause = 1,
        int priority = 0,
        int slots = 1
    ) =>
        Work(id)
            .SubmitAsync(
                new WorkSpec
                {
                    Kind = "count",
                    Document = $"{{ to: {to}, pause: {pause} }}",
                    Priority = priority,
                    Needs = new WorkNeeds { Slots = slots },
                },
                GrainCluster.Cancel
            );

    public async Task<WorkSnapshot> GetAsync(string id) =>
        (await Work(id).GetAsync(GrainCluster.Cancel))!;

    /// <summary>Lets time pass until the work is in the phase.</summary>
    public Task<WorkSnapshot> DriveAsync(string id, WorkPhase phase, params int[] silent) =>
        DriveAsync(id, seen => seen.Phase == phase, silent);

    /// <summary>Lets time pass until the work is as wanted.</summary>
    public Task<WorkSnapshot> DriveAsync(
        string id,
        Func<WorkSnapshot, bool> wanted,
        params int[] silent
    ) => Cluster.DriveAsync(SeenAsync(id, wanted), silent);

    /// <summary>Which attempt counted which number.</summary>
    public static IReadOnlyList<int> Counted(WorkSnapshot work) =>
        JsonSerializer
            .Deserialize<CountWork.Progress>(work.Result!, ContractsJson.Options)!
            .Attempts;

    public async ValueTask DisposeAsync()
    {
        // An attempt may still be retrying its final report on the fake clock.
        var stopping = Cluster.DisposeAsync().AsTask();
        while (!stopping.IsCompleted)
        {
            Cluster.Time.Advance(TimeSpan.FromSeconds(1));
            await Task.WhenAny(
                stopping,
                Task.Delay(
                    TimeSpan.FromMilliseconds(10),
                    TimeProvider.System,
                    CancellationToken.None
                )
            );
        }
        await stopping;
        Files.Dispose();
    }

    private async Task<WorkSnapshot> SeenAsync(string id, Func<WorkSnapshot, bool> wanted)
    {
        var seen = await GrainCluster.RetryAsync(() => GetAsync(id));
        while (!wanted(seen))
        {
            if (WorkStateMachine.HasEnded(seen.Phase))
                Assert.Fail($"work '{id}' is {seen.Phase}: {seen.Error}");
            seen = (
                await GrainCluster.RetryAsync(() =>
                    Work(id).WaitAsync(seen.Revision, GrainCluster.Cancel)
                )
            )!;
        }
        return seen;
    }
}
