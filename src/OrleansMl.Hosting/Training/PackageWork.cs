using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Packaging;
using OrleansMl.Core.Training;
using OrleansMl.Services.Federated.Packaging;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Derives the files for a federated job's devices in a worker process, on a compute slot. The result is their manifest.</summary>
internal sealed class PackageWork(SupervisorServices services, PackageStarts starts)
    : IWork<PackageRequest, DeviceFile>
{
    public async Task<DeviceFile> RunAsync(
        WorkContext<PackageRequest, DeviceFile> work,
        CancellationToken stop
    )
    {
        var scratch = services.Directories.CreateScratch(work.Id, work.Attempt);
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            using var files = new AttemptFiles(id => services.Local.AcquireAsync(id, kill.Token));
            var job = await PrepareAsync(work.Document, files, scratch, stop);
            await AnalysisWork.RunWorkerAsync(
                services,
                work.Slots[0],
                job,
                report: null,
                kill,
                stop
            );

            var package = JsonSerializer.Deserialize<DevicePackage>(
                await File.ReadAllBytesAsync(Path.Combine(scratch, PackageJob.ResultFile), stop),
                ContractsJson.Options
            )!;
            foreach (var artifact in package.Artifacts())
            {
                await using var file = File.OpenRead(Path.Combine(scratch, artifact.Hex));
                await work.StoreAsync(artifact.Hex, file);
            }

            // A configured network keeps the signature that its release gave it.
            if (job.Start!.GraphSignature is null)
                package = package with
                {
                    Signature = (await starts.FindAsync(work.Document.Start, stop)).Signature,
                };

            // A signature may be too large for a task's result.
            using var json = new MemoryStream(
                JsonSerializer.SerializeToUtf8Bytes(package, ContractsJson.Options)
            );
            await work.StoreAsync(PackageJob.ResultFile, json);
            return package.Manifest;
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private async Task<AttemptInput> PrepareAsync(
        PackageRequest request,
        AttemptFiles files,
        string scratch,
        CancellationToken stop
    )
    {
        var (start, encoders) = await starts.PlanAsync(request, stop);
        return new AttemptInput
        {
            Package = new PackageJob(request.Tuning, request.Seed, scratch),
            Start = await files.FetchAsync(start),
            Encoders = await files.FetchAsync(encoders),
            Config = "",
            Dataset = PackageJob.NoDataset,
            ShardPaths = [],
            ScratchDirectory = scratch,
            Device = "cpu:0",
            Threads = services.Options.Threads,
            MemoryLimitBytes = services.MemoryLimitBytes,
        };
    }
}
