using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Models;

/// <summary>Imports ONNX files, with the same checks as the HTTP API. The grain's key is the model's name.</summary>
[Alias("oml.IModelImportGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelImportGrain : IGrainWithStringKey
{
    /// <summary>Stores a chunk of a file, of at most <see cref="IDatasetImportGrain.MaxChunkBytes"/>, and returns its ID.</summary>
    /// <exception cref="InvalidInputException">The model's name is invalid, or the chunk is empty or too large.</exception>
    [Alias("Upload")]
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.upload")]
    Task<ArtifactId> UploadAsync(ReadOnlyMemory<byte> chunk, CancellationToken cancellationToken);

    /// <summary>Loads and runs the uploaded model, and returns once it is durably registered as the next version.</summary>
    /// <exception cref="InvalidInputException">The file is no usable ONNX model, or does not match the request.</exception>
    [Alias("Import")]
    [ResponseTimeout("00:15:00")]
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.import")]
    Task<ModelVersionSnapshot> ImportAsync(
        ModelImportRequest request,
        CancellationToken cancellationToken
    );
}
