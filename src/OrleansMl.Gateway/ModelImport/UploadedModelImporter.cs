using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Inference;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Models;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Imports a model that arrived through grain calls, within the gateway's limits.</summary>
internal sealed class UploadedModelImporter(
    ModelImports imports,
    ImportSlots slots,
    Spool spool,
    IOptions<GatewayOptions> options
) : IModelImporter
{
    public async Task<ModelVersionSnapshot> ImportAsync(
        string model,
        ModelImportRequest request,
        Func<UploadedFile, Stream> open,
        string by,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var import = ModelImportQuery.Of(request, by);
            using var slot = await slots.TakeAsync(cancellationToken);
            using var folder = spool.CreateFolder();
            var files = await SpoolAsync(request.Files, open, folder, cancellationToken);
            return await imports.ImportAsync(
                model,
                new ModelUpload(files, null, null),
                folder.NextFile(),
                import,
                cancellationToken
            );
        }
        catch (RequestException error)
        {
            throw error.Status switch
            {
                StatusCodes.Status429TooManyRequests => new OverloadedException(error.Message),
                >= StatusCodes.Status500InternalServerError => new UnavailableException(
                    error.Message
                ),
                _ => (Exception)new InvalidInputException(error.Message),
            };
        }
    }

    private async Task<List<ModelSourceFile>> SpoolAsync(
        IReadOnlyList<UploadedFile> uploads,
        Func<UploadedFile, Stream> open,
        SpoolFolder folder,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        if (uploads.Count > limits.MaxUploadFiles)
            throw RequestException.Invalid(
                $"files: expected at most {limits.MaxUploadFiles}, got {uploads.Count}."
            );

        List<ModelSourceFile> files = [];
        var total = 0L;
        foreach (var upload in uploads)
        {
            files.Add(new ModelSourceFile(upload.Name, folder.NextFile()));
            await using var content = open(upload);
            total += await SpooledCopy.ToFileAsync(
                content,
                files[^1].Path,
                spool,
                limits.MaxModelBytes - total,
                () =>
                    RequestException.TooLarge(
                        "The model",
                        limits.MaxModelBytes,
                        nameof(limits.MaxModelBytes)
                    ),
                cancellationToken
            );
        }
        return files;
    }
}
