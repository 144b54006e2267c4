using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Tasks.Embeddings;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Federated.Packaging;

/// <summary>Builds a job's package as a task on a compute slot, which survives the silo that waits for it.</summary>
internal sealed class DevicePackages(
    IGrainFactory grains,
    PackageStarts starts,
    IArtifactStore store,
    IProjects projects,
    TimeProvider time
) : IDevicePackages
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    public async Task CheckAsync(
        PackageRequest request,
        int batch,
        CancellationToken cancellationToken
    )
    {
        var (_, _, plan) = await starts.PlanAsync(request, cancellationToken);

        // The loss would always be 0, and the job would succeed without changing a weight.
        if (batch == 1 && plan.Model.Graph?.Objective is TextEmbedding)
            throw new InvalidInputException(
                "work.batch: in-batch negatives need at least 2 examples, or 0 for the full batch, got 1."
            );
    }

    public Task<DevicePackage> BuildAsync(
        string job,
        PackageRequest request,
        CancellationToken cancellationToken
    )
    {
        var (task, spec) = TaskOf(job, request);
        return RunAsync(task, spec, cancellationToken);
    }

    public Task<DevicePackage> BuildAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var (task, spec) = TaskOf($"{version}", new PackageRequest(version));
        return RunAsync(task, spec with { SubmittedBy = $"devices/{version}" }, cancellationToken);
    }

    private async Task<DevicePackage> RunAsync(
        IWorkGrain task,
        WorkSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (await task.GetAsync(cancellationToken) is { Phase: WorkPhase.Failed })
            await AwaitedWork.StartAsync(task.ResumeAsync, cancellationToken);

        var ended = await AwaitedWork.DoAsync(task, spec, time, cancellationToken);
        if (ended.Phase is not WorkPhase.Succeeded)
            throw new InvalidInputException(
                $"The task {ended.Id}, which derives the training graph, {(ended.Error is { } error ? $"failed: {error}" : "was cancelled.")}"
            );

        await using var json = await store.OpenReadAsync(
            ended.Files.First(file => file.Name == PackageRequest.ResultFile).Artifact,
            range: null,
            cancellationToken
        );
        return (
            await JsonSerializer.DeserializeAsync<DevicePackage>(
                json,
                ContractsJson.Options,
                cancellationToken
            )
        )!;
    }

    public Task CancelAsync(string job, PackageRequest request) =>
        AwaitedWork.CancelAsync(TaskOf(job, request).Task, time);

    private (IWorkGrain Task, WorkSpec Spec) TaskOf(string job, PackageRequest request)
    {
        var spec = new WorkSpec
        {
            Kind = PackageRequest.Kind,
            Document = JsonSerializer.Serialize(request, ContractsJson.Options),
            Needs = new WorkNeeds { Accelerator = Accelerators.Cpu },
            KeepFor = Retention,
            SubmittedBy = $"federated/{job}",
        };
        var id = projects.Qualify(
            projects.OwnerOf(job),
            $"package-{Derivations.HashOf(job, spec.Document)[..24]}"
        );
        return (grains.GetGrain<IWorkGrain>(id), spec);
    }
}
