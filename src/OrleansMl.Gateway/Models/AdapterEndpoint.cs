using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Models.Adapters;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Models;

/// <summary>Exports what LoRA changed between a base model and a version, in PEFT's format.</summary>
internal static class AdapterEndpoint
{
    // The ranks add up, and every run's weights file stays open.
    private const int MaxRuns = 32;
    private const string FileType = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder models) =>
        models
            .MapGet("/{model}/versions/{reference}/adapter/{file}", DownloadAsync)
            .WithSummary(
                $"Download a version's LoRA adapter in PEFT's format: {PeftAdapter.ConfigFile} or {PeftAdapter.WeightsFile}"
            )
            .TakesQuery(
                "base",
                "The ancestor that the adapter applies to, as name@version. Default: the imported model."
            )
            .Produces<Stream>(StatusCodes.Status200OK, FileType);

    private static async Task<IResult> DownloadAsync(
        string model,
        string reference,
        string file,
        Spool spool,
        HttpContext context
    )
    {
        if (file is not (PeftAdapter.ConfigFile or PeftAdapter.WeightsFile))
            throw new NotFoundException(
                $"Expected the file {PeftAdapter.ConfigFile} or {PeftAdapter.WeightsFile}, got '{file}'."
            );

        var version = await ModelEndpoints.FindVersionAsync(model, reference, context);
        var (runs, baseModel) = await FindRunsAsync(version, ReadBase(context.Request), context);
        var onnx = await AcquireAsync(version.Onnx, context);
        var adapter = new PeftAdapter(version.Id.ToString(), OnnxModel.Read(onnx.OpenRead), runs);

        var folder = spool.CreateFolder();
        context.Response.RegisterForDispose(folder);
        var path = folder.NextFile();
        if (file is PeftAdapter.ConfigFile)
            adapter.WriteConfig(path, baseModel);
        else
        {
            spool.RequireSpace(runs.Sum(run => new FileInfo(run.WeightsPath).Length));
            adapter.WriteWeights(path, context.RequestAborted);
        }

        await using var written = File.OpenRead(path);
        var hash = await SHA256.HashDataAsync(written, context.RequestAborted);
        context.Response.Headers.CacheControl = "private, no-cache";
        return Results.File(
            path,
            FileType,
            file,
            entityTag: new EntityTagHeaderValue($"\"{Convert.ToHexStringLower(hash)}\"")
        );
    }

    private static ModelVersionId? ReadBase(HttpRequest request)
    {
        if (QueryReading.Text(request, "base") is not { } text)
            return null;

        return ModelVersionId.TryParse(text, provider: null, out var id)
            ? id
            : throw RequestException.Invalid($"base: expected name@version, got '{text}'.");
    }

    /// <summary>Follows a version's parents to the base. Returns the runs in between, newest first, and the base's name.</summary>
    private static async Task<(List<AdapterRun> Runs, string BaseModel)> FindRunsAsync(
        ModelVersionSnapshot version,
        ModelVersionId? wanted,
        HttpContext context
    )
    {
        if (version.Lineage.QuantizedFrom is { } original)
            throw Reject($"it is quantized. Export its original, {original}");

        List<AdapterRun> runs = [];
        for (var current = version; runs.Count < MaxRuns; )
        {
            var plan = await ReadPlanAsync(current, context);
            if (AdapterRun.FindObstacle(plan) is { } obstacle)
                throw runs.Count == 0
                    ? Reject($"it {obstacle}")
                    : RejectAncestor(current.Id, obstacle);
            var weights = await AcquireAsync(current.Weights!.Value, context);
            runs.Add(new AdapterRun(plan!.Graph!, weights.Path));

            var id = current.Lineage.Parent
                ?? current.Lineage.Bundle?.Parent
                ?? throw Reject($"the version that {current.Id} started from is unknown");
            if (id == wanted)
                return (runs, id.ToString());

            current = await FindParentAsync(current, context)
                ?? throw RejectAncestor(
                    id,
                    "was deleted, is in another cluster, or is not readable with this key"
                );
            if (current.Weights is not null)
                continue;

            if (wanted is not null)
                throw Reject($"it does not descend from {wanted}. Its base is {id}");
            var source = current.Lineage.Bundle?.Source ?? current.Lineage.Source ?? "";
            return (
                runs,
                source.StartsWith("hf://", StringComparison.Ordinal) ? source : id.ToString()
            );
        }

        throw Reject(
            $"it is more than {MaxRuns} runs away from its base. Name a later ancestor as the base"
        );

        InvalidInputException Reject(string reason) =>
            new($"{version.Id} cannot be exported as a PEFT adapter, because {reason}.");

        InvalidInputException RejectAncestor(ModelVersionId ancestor, string reason) =>
            Reject(
                $"its ancestor {ancestor} {reason}. For an adapter that applies to that version's weights, name {ancestor} as the base"
            );
    }

    private static async Task<ModelVersionSnapshot?> FindParentAsync(
        ModelVersionSnapshot child,
        HttpContext context
    )
    {
        if (
            child.Lineage.Parent is not { } id
            || !Caller.May(context, Permission.Read, ResourceKind.Model, id.Name)
        )
            return null;

        var parent = await context
            .Grain<IModelGrain>(id.Name)
            .GetVersionAsync(id.Version, context.RequestAborted);
        // A deleted model's name may have been used again.
        return parent?.CreatedAt <= child.CreatedAt ? parent : null;
    }

    private static async Task<ModelPlan?> ReadPlanAsync(
        ModelVersionSnapshot version,
        HttpContext context
    )
    {
        // An imported file may hold the plan of a run whose weights file is elsewhere.
        if (version.Weights is null)
            return null;

        using var onnx = await context
            .RequestServices.GetRequiredService<ILocalArtifacts>()
            .AcquireAsync(version.Onnx, context.RequestAborted);
        await using var file = onnx.OpenRead();
        return PlanFile.Find(file);
    }

    /// <summary>Keeps a local copy of a file until the response is complete.</summary>
    private static async Task<IArtifactLease> AcquireAsync(ArtifactId id, HttpContext context)
    {
        var lease = await context
            .RequestServices.GetRequiredService<ILocalArtifacts>()
            .AcquireAsync(id, context.RequestAborted);
        context.Response.RegisterForDispose(lease);
        return lease;
    }
}
