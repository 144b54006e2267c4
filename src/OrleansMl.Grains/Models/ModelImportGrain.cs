using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Datasets;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Models;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Models;

/// <summary>Receives an ONNX model in chunks, as <see cref="DatasetImportGrain"/> receives tables.</summary>
[GrainType("model-import")]
[StatelessWorker]
[Reentrant]
internal sealed class ModelImportGrain(
    IModelImporter importer,
    IArtifactStore store,
    ProjectStorage storage,
    TimeProvider time
) : Grain, IModelImportGrain
{
    private string Model =>
        this.GetPrimaryKeyString() is var name && ResourceName.IsValid(name)
            ? name
            : throw new InvalidInputException($"'{name}' is not a valid model name.");

    private UploadedChunks Chunks => new(Model, store, time, kind: "model");

    public async Task<ArtifactId> UploadAsync(
        ReadOnlyMemory<byte> chunk,
        CancellationToken cancellationToken
    )
    {
        await storage.RequireFreeSpaceAsync(Model, cancellationToken);
        return await Chunks.PutAsync(chunk, cancellationToken);
    }

    public async Task<ModelVersionSnapshot> ImportAsync(
        ModelImportRequest request,
        CancellationToken cancellationToken
    )
    {
        UploadedChunks.Check(request?.Files);
        var chunks = Chunks;
        await chunks.RequireAsync(
            request!.Files.SelectMany(file => file.Chunks),
            cancellationToken
        );

        var version = await importer.ImportAsync(
            Model,
            request,
            file => chunks.Open(file.Chunks),
            ChangeNotes.CallerOr(""),
            cancellationToken
        );
        ChangeNotes.Add($"version {version.Id.Version}");
        return version;
    }
}
