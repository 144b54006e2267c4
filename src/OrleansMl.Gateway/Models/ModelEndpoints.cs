using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Comparisons;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.ModelImport;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Training;

namespace OrleansMl.Gateway.Models;

/// <summary>List, show, alias, import and download models.</summary>
internal static class ModelEndpoints
{
    private const string OnnxType = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .InArea("Models")
            .Needs(OperationAccess.ReadModel);
        models
            .MapGet("/", ListAsync)
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject()
            .WithSummary("List models, newest first")
            .TakesPage();
        models
            .MapGet("/{model}", FindAsync)
            .WithSummary("Show a model, its aliases and their history");
        models
            .MapGet("/{model}/versions", ListVersionsAsync)
            .WithSummary("List a model's versions, newest first")
            .TakesPage();
        models
            .MapGet("/{model}/versions/{reference}", FindVersionAsync)
            .WithSummary("Show a model version, by number, alias or 'latest'");
        models
            .MapGet("/{model}/versions/{reference}/trainability", ReadTrainabilityAsync)
            .WithSummary("Show whether a version can be fine-tuned, and its parameter groups");
        models
            .MapGet("/{model}/history", ReadHistoryAsync)
            .WithSummary(
                "Show how each version of a model scores on the next batch, and on older and newer data"
            )
            .TakesQuery(
                "limit",
                $"Maximum number of versions, newest first: 1 to {HistoryReading.MaxVersions}; default {HistoryReading.DefaultVersions}.",
                JsonSchemaType.Integer
            );
        models
            .MapPut("/{model}/aliases/{alias}", MoveAliasAsync)
            .Needs(OperationAccess.PromoteModel)
            .Audited("model.alias.move", "model", "model")
            .WithSummary("Point an alias at a version")
            .Accepts<AliasMoveRequest>("application/json");
        models
            .MapDelete("/{model}/aliases/{alias}", RemoveAliasAsync)
            .Needs(OperationAccess.PromoteModel)
            .Audited("model.alias.remove", "model", "model")
            .WithSummary("Remove an alias")
            .TakesCommandId()
            .TakesQuery(
                "expected",
                "Remove the alias only if it currently points at this version.",
                JsonSchemaType.Integer
            )
            .TakesQuery("reason", "The reason, recorded in the alias history.");
        models
            .MapPost("/{model}/import", ImportAsync)
            .Needs(OperationAccess.ImportModel)
            .Audited("model.import", "model", "model")
            .WithSummary(
                "Register an ONNX model, in one or several files, as the model's next version"
            )
            .TakesCommandId()
            .TakesQuery(
                "label",
                "A class label; repeat for each class, in index order.",
                isList: true
            )
            .TakesQuery(
                "column",
                "An input column of the model. Repeat the parameter for each column, in the order used for training.",
                isList: true
            )
            .TakesQuery(
                "target",
                "The target column, which holds the ground truth for the model's predictions."
            )
            .TakesQuery(
                "positiveClass",
                "The class that precision, recall, F1, PR AUC and fairness gaps refer to, if the model has two classes. Default: the class named true, yes, y, 1 or positive; otherwise the rarer class in the evaluated data."
            )
            .TakesQuery(
                "dataset",
                "The training dataset, as 'name' or 'name@version'. Drift monitoring and explanations use it as their reference data."
            )
            .TakesQuery(
                "task",
                "The model's task: classification, binary, regression or unknown. Default: inferred from the ONNX graph."
            )
            .TakesQuery("source", "A description of the model's origin.")
            .TakesQuery(
                "missing",
                "The name of an input in which to allow missing values. Pass 'all' to allow them wherever the datatype supports them.",
                isList: true
            )
            .Accepts<Stream>(OnnxType, "multipart/form-data", "*/*")
            .Produces<ModelVersionSnapshot>(StatusCodes.Status201Created);
        models
            .MapPost("/{model}/import/check", CheckImportAsync)
            .Needs(Permission.Operate, ModelScope.Route)
            .NotAudited()
            .WithSummary(
                "Test an ONNX file on sample rows without registering it; the request has the same format as an import"
            )
            .Accepts<Stream>("multipart/form-data", "*/*")
            .Produces<PredictionResponse>();
        TrainingStepEndpoint.Map(models);
        AdapterEndpoint.Map(models);
        EffectsEndpoint.Map(models);
        models
            .MapMethods("/{model}/versions/{reference}/onnx", ["GET", "HEAD"], DownloadOnnxAsync)
            .WithSummary("Download a version's ONNX file")
            .TakesQuery(
                "original",
                "If true, returns the file as it was imported, before its graph was rewritten for serving.",
                JsonSchemaType.Boolean
            )
            .Produces<Stream>(StatusCodes.Status200OK, OnnxType);
        models
            .MapMethods(
                "/{model}/versions/{reference}/weights",
                ["GET", "HEAD"],
                DownloadWeightsAsync
            )
            .WithSummary("Download a version's weights, safetensors")
            .Produces<Stream>(StatusCodes.Status200OK, OnnxType);
        routes
            .MapMethods("/api/v1/artifacts/{id}", ["GET", "HEAD"], DownloadArtifactAsync)
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject()
            .InArea("Models")
            .WithSummary("Download an artifact by its SHA-256")
            .Produces<Stream>(StatusCodes.Status200OK, OnnxType);
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync(
            catalog,
            CatalogKinds.Model,
            Caller.Visible(context, ResourceKind.Model),
            context
        );

    private static async Task<CatalogPage> ListVersionsAsync(
        string model,
        ICatalog catalog,
        HttpContext context
    )
    {
        QueryReading.Name(model, "model");
        var page = await CatalogPages.ReadAsync(
            catalog,
            CatalogKinds.ModelVersion,
            names: null,
            context,
            keyPrefix: $"{model}@"
        );
        // An empty list must not suggest that a missing model exists.
        if (page.Items.Count == 0)
            await FindAsync(model, context);
        return page;
    }

    private static Task<ModelHistory> ReadHistoryAsync(
        string model,
        IGrainFactory grains,
        BatchScores batches,
        HttpContext context
    )
    {
        QueryReading.Name(model, "model");
        return HistoryReading.ReadAsync(
            grains,
            batches,
            model,
            QueryReading.Integer(
                context.Request,
                "limit",
                HistoryReading.DefaultVersions,
                1,
                HistoryReading.MaxVersions
            ),
            context.RequestAborted
        );
    }

    private static async Task<Trainability> ReadTrainabilityAsync(
        string model,
        string reference,
        TrainabilityReader reader,
        HttpContext context
    ) =>
        await reader.ReadAsync(
            await FindVersionAsync(model, reference, context),
            context.RequestAborted
        );

    private static async Task<ModelSnapshot> MoveAliasAsync(
        string model,
        string alias,
        ModelRoutes modelRoutes,
        VersionWarmUp warmUp,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<AliasMoveRequest>(context);
        var name = AliasName(alias);
        QueryReading.Name(model, "model");
        if (request.Version < 1)
            throw RequestException.Invalid(
                $"version: expected a positive integer, got {request.Version}."
            );
        // Warm up first, so that requests by alias never reach an unloaded version.
        if (!request.Force)
            await warmUp.WarmAsync(new(model, request.Version), context.RequestAborted);
        return await MoveAsync(
            model,
            new AliasMove
            {
                CommandId = CommandIds.Take(request.CommandId),
                Alias = name,
                Version = request.Version,
                Expected = request.Expected,
                Resume = request.Resume,
                Reason = request.Reason ?? "",
                By = Caller.Name(context),
            },
            modelRoutes,
            context
        );
    }

    private static Task<ModelSnapshot> RemoveAliasAsync(
        string model,
        string alias,
        ModelRoutes modelRoutes,
        HttpContext context
    ) =>
        MoveAsync(
            model,
            new AliasMove
            {
                CommandId = CommandIds.Take(QueryReading.Text(context.Request, "commandId")),
                Alias = AliasName(alias),
                Expected = QueryReading.OptionalInteger(
                    context.Request,
                    "expected",
                    0,
                    int.MaxValue
                ),
                Reason = QueryReading.Text(context.Request, "reason") ?? "",
                By = Caller.Name(context),
            },
            modelRoutes,
            context
        );

    private static async Task<ModelSnapshot> MoveAsync(
        string model,
        AliasMove move,
        ModelRoutes modelRoutes,
        HttpContext context
    )
    {
        await FindAsync(model, context);
        var moved = await context
            .Grain<IModelGrain>(model)
            .MoveAliasAsync(move, context.RequestAborted);
        var change = moved.History.Count > 0 ? moved.History[0] : null;
        var from =
            change is null || change.Alias != move.Alias || change.To != move.Version
                ? move.Version
                : change.From;
        AuditTrail.AddDetail(
            context,
            $"{move.Alias}: {Describe(from)} -> {Describe(move.Version)}{(move.Reason.Length > 0 ? $": {move.Reason}" : "")}"
        );
        modelRoutes.Invalidate(model);
        return moved with
        {
            Effects = await context.FindEffectsAsync(
                new ModelChange(model, move.Version, move.Alias)
            ),
        };
    }

    private static string Describe(int? version) =>
        version is null or 0 ? "no version" : $"version {version}";

    private static async Task<IResult> ImportAsync(
        string model,
        HttpContext context,
        ModelImports imports,
        ModelRoutes modelRoutes,
        ImportSlots slots,
        Spool spool
    )
    {
        QueryReading.Name(model, "model");
        var import = await ModelImportQuery.ReadAsync(model, context);
        using var slot = await slots.TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var reader = new ModelUploadReader(context, spool, folder, context.Options);
        var upload = await reader.ReadAsync(import.Source);
        var version = await imports.ImportAsync(
            model,
            upload,
            folder.NextFile(),
            ModelImportQuery.Complete(import, upload, context.Request),
            context.RequestAborted
        );
        modelRoutes.Invalidate(model);
        context.Response.Headers.Location = $"/api/v1/models/{model}/versions/{version.Id.Version}";
        return JsonResults.Of(
            await context.WithEffectsAsync(version),
            StatusCodes.Status201Created
        );
    }

    private static async Task<IResult> CheckImportAsync(
        string model,
        HttpContext context,
        ModelImports imports,
        ImportSlots slots,
        Spool spool
    )
    {
        QueryReading.Name(model, "model");
        var import = await ModelImportQuery.ReadAsync(model, context);
        using var slot = await slots.TakeAsync(context.RequestAborted);
        using var folder = spool.CreateFolder();
        var reader = new ModelUploadReader(context, spool, folder, context.Options);
        var upload = await reader.ReadAsync(import.Source);

        var predictions = await imports.CheckAsync(
            model,
            upload,
            folder.NextFile(),
            ModelImportQuery.Complete(import, upload, context.Request),
            context.RequestAborted
        );
        return Results.Bytes(predictions, "application/json");
    }

    private static async Task<IResult> DownloadOnnxAsync(
        string model,
        string reference,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        var isOriginal = QueryReading.Flag(context.Request, "original");
        var version = await FindVersionAsync(model, reference, context);
        return await ArtifactDownload.SendRequiredAsync(
            isOriginal ? version.Lineage.Original ?? version.Onnx : version.Onnx,
            $"{model}-{version.Id.Version}.onnx",
            artifacts,
            context
        );
    }

    private static async Task<IResult> DownloadWeightsAsync(
        string model,
        string reference,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        var version = await FindVersionAsync(model, reference, context);
        return await ArtifactDownload.SendRequiredAsync(
            version.Weights
                ?? throw new NotFoundException(
                    $"Model version {version.Id} has no weights file because it was imported as an ONNX file."
                ),
            $"{model}-{version.Id.Version}.safetensors",
            artifacts,
            context
        );
    }

    private static async Task<IResult> DownloadArtifactAsync(
        string id,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        if (!ArtifactId.TryParse(id, provider: null, out var artifact))
            throw RequestException.Invalid(
                $"'{id}' is not an artifact id: expected 64 lower-case hexadecimal digits."
            );

        await ArtifactAccess.RequireAsync(artifact, context);
        return await ArtifactDownload.SendAsync(artifact, fileName: null, artifacts, context);
    }

    internal static async Task<ModelSnapshot> FindAsync(string model, HttpContext context)
    {
        QueryReading.Name(model, "model");
        return await context.Grain<IModelGrain>(model).GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
    }

    internal static async Task<ModelVersionSnapshot> FindVersionAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var snapshot = await FindAsync(model, context);
        var version = VersionReferences.Resolve(snapshot, reference).Version;
        return await context
            .Grain<IModelGrain>(model)
            .GetVersionAsync(version, context.RequestAborted)
            ?? throw new NotFoundException($"Model version {model}@{version} was not found.");
    }

    // A number would be taken for a version, "latest" for the newest.
    internal static string AliasName(string alias)
    {
        QueryReading.Name(alias, "model alias");
        return alias != "latest" && !alias.All(char.IsAsciiDigit)
            ? alias
            : throw RequestException.Invalid(
                $"'{alias}' cannot be used as an alias because it would be interpreted as a version."
            );
    }
}
