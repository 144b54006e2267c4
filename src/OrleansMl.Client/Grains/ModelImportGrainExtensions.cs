using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Grains;

/// <summary>Imports ONNX models through Orleans grain calls. If a silo fails, the call is retried, and registers only one version.</summary>
public static class ModelImportGrainExtensions
{
    /// <summary>Uploads an ONNX file, and returns the new version once it is durable.</summary>
    /// <param name="model">The model's grain, whose key is the name of a new or existing model.</param>
    /// <param name="paths">The ONNX file, followed by its external weight files, if any.</param>
    /// <param name="request">The classes, columns and other facts that the file lacks.</param>
    /// <param name="cancellationToken">Cancels the upload or the wait.</param>
    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    /// <exception cref="InvalidInputException">The file is no usable ONNX model, or does not match the request.</exception>
    public static async Task<ModelVersionSnapshot> ImportOnnxAsync(
        this IModelImportGrain model,
        IEnumerable<string> paths,
        ModelImportRequest? request = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(paths);

        List<UploadedFile> files = [];
        foreach (var path in paths)
        {
            await using var content = File.OpenRead(path);
            files.Add(
                await new ChunkedUpload(
                    model.UploadAsync,
                    Path.GetFileName(path),
                    cancellationToken
                ).CopyAsync(content)
            );
        }

        request = (request ?? new()) with
        {
            Files = files,
            CommandId = request?.CommandId ?? CommandId.New(TimeProvider.System),
        };
        return await GrainRetries.ExecuteAsync(
            () => model.ImportAsync(request, cancellationToken),
            cancellationToken
        );
    }
}
