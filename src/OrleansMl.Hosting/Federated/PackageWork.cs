using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Federated.Packaging;
using OrleansMl.Hosting.Training;
using OrleansMl.Hosting.Training.Jobs;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Federated;

/// <summary>Derives the files for a federated job's devices in a worker process, on a compute slot. The result is their manifest.</summary>
internal sealed class PackageWork(SupervisorServices services, PackageStarts starts)
    : IWork<PackageRequest, DeviceFile>
{
    public static WorkTraits Traits => new() { DeletedWith = DeletionKinds.Model };

    public async Task<DeviceFile> RunAsync(
        WorkContext<PackageRequest, DeviceFile> work,
        CancellationToken stop
    )
    {
        using var slot = new SlotSession(services, work.Slots[0], work.Id, work.Attempt, stop);
        var request = work.Document;
        var version = request.Start is { } id ? await starts.FindAsync(id, stop) : null;
        var job = new PackageJob
        {
            Declared = request.Declared,
            Newton = request.Newton,
            Tuning = request.Tuning,
            Seed = request.Seed,
        };
        if (version is not null)
        {
            var (start, encoders, _) = await starts.PlanAsync(request, stop);
            job = job with
            {
                Start = await slot.Files.FetchAsync(start),
                Encoders = await slot.Files.FetchAsync(encoders),
                IsUntrained = PackageStarts.IsUntrained(version),
            };
        }
        var outcome = await slot.RunAsync(job);

        var package = JsonSerializer.Deserialize<DevicePackage>(
            await File.ReadAllBytesAsync(outcome.PackagePath, stop),
            ContractsJson.Options
        )!;
        foreach (var artifact in package.Artifacts())
        {
            await using var file = File.OpenRead(Path.Combine(slot.Scratch, artifact.Hex));
            await work.StoreAsync(artifact.Hex, file);
        }

        // A configured network keeps the signature that its release gave it.
        if (job.Start is WarmStartInput)
            package = package with
            {
                Signature = job.Declared is null
                    ? version!.Signature
                    : ModelGrowth.Extend(version!.Signature, package.Signature),
            };

        // A signature may be too large for a task's result.
        using var json = new MemoryStream(
            JsonSerializer.SerializeToUtf8Bytes(package, ContractsJson.Options)
        );
        await work.StoreAsync(PackageRequest.ResultFile, json);
        return package.Manifest;
    }
}
