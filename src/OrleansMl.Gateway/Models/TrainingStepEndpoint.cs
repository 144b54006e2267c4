using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.ModelImport;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Models;

/// <summary>Returns how the cluster would train an ONNX file, so that a client can compare that with the original model.</summary>
internal static class TrainingStepEndpoint
{
    private const int MaxTensors = 64;
    private const string OnnxType = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder models) =>
        models
            .MapPost("/{model}/import/training-step", DeriveAsync)
            .Needs(Permission.Operate, ModelScope.Route)
            .NotAudited()
            .WithSummary(
                "Derive the gradients of an ONNX file as a graph, without registering it; the request has the same format as an import"
            )
            .TakesQuery("tensor", "A tensor that a loss is computed from.", isList: true)
            .Accepts<Stream>("multipart/form-data", "*/*")
            .Produces<Stream>(contentType: OnnxType)
            .Produces(StatusCodes.Status204NoContent);

    private static async Task<IResult> DeriveAsync(
        string model,
        HttpContext context,
        ModelImports imports,
        ImportSlots slots,
        Spool spool,
        [FromServices] IGraphRunner runner
    )
    {
        QueryReading.Name(model, "model");
        string[] tensors = [.. context.Request.Query["tensor"].OfType<string>()];
        if (tensors.Length is 0 or > MaxTensors)
            throw RequestException.Invalid(
                $"tensor: expected 1 to {MaxTensors} names, got {tensors.Length}."
            );

        var import = await ModelImportQuery.ReadAsync(model, context);
        using var slot = await slots.TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var reader = new ModelUploadReader(context, spool, folder, context.Options);
        var upload = await reader.ReadAsync(import.Source);

        var step = await imports.DeriveTrainingStepAsync(
            model,
            upload,
            ModelImportQuery.Complete(import, upload, context.Request),
            new TrainingStepRequest(tensors, folder, runner),
            context.RequestAborted
        );
        return step is null ? Results.NoContent() : Results.Bytes(step, OnnxType);
    }
}
