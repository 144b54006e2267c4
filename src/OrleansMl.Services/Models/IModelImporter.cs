using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Models;

/// <summary>Gives grains the gateway's import of ONNX files.</summary>
public interface IModelImporter
{
    /// <param name="open">Opens one of the request's files.</param>
    /// <param name="by">The caller's name.</param>
    Task<ModelVersionSnapshot> ImportAsync(
        string model,
        ModelImportRequest request,
        Func<UploadedFile, Stream> open,
        string by,
        CancellationToken cancellationToken
    );
}
