using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Gateway.Serving.OpenInference;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Gateway.Scoring;

/// <summary>Submit, list, show, watch and cancel long-running inference jobs, and fetch their results.</summary>
internal static class JobEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var jobs = routes
            .MapGroup("/api/v1/jobs")
            .InArea("Jobs")
            .Needs(Permission.Predict | Permission.Read, ModelScope.Checked)
            .On(ResourceKind.Task, "id");
        jobs.MapPost("/", SubmitAsync)
            .Needs(Permission.Train, ModelScope.Checked)
            .ChecksProject()
            .Audited("job.submit", "job")
            .WithSummary("Score the rows of a dataset version with a model, in the background")
            .TakesQuery(
                "jobId",
                "A job ID of your choice. Submitting the same ID again returns the existing job."
            )
            .Accepts<string>("application/json", DocumentText.Types)
            .Produces<InferenceJobSnapshot>(StatusCodes.Status202Accepted);
        jobs.MapGet("/", ListAsync)
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject()
            .WithSummary("List jobs, newest first")
            .TakesPage()
            .TakesQuery("status", "List only the jobs in this phase.", isList: true);
        jobs.MapGet("/{id}", GetAsync)
            .WithSummary(
                "Show a job; ?seen=REVISION waits up to about 15 s for a different revision"
            )
            .TakesQuery(
                "seen",
                "To wait for a change, pass the job's revision number from the previous response. The server responds when the revision changes or the wait times out.",
                JsonSchemaType.Integer
            );
        jobs.MapPost("/{id}/cancel", CancelAsync)
            .Needs(Permission.Train, ModelScope.Checked)
            .Audited("job.cancel", "job", "id")
            .WithSummary("Cancel a job")
            .TakesNoBody();
        jobs.MapGet("/{id}/result", ResultAsync)
            .WithSummary("Get the response to a job's request, in Open Inference Protocol format")
            .Produces<InferResponse>(
                StatusCodes.Status200OK,
                "application/json",
                InferenceResponder.OctetStream
            );
        jobs.MapMethods("/{id}/parts/{part}", ["GET", "HEAD"], PartAsync)
            .WithSummary("Download a Parquet shard of a job's result; shards are in row order")
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream");
        routes
            .MapPost("/api/v1/models/{model}/jobs", SubmitRequestAsync)
            .InArea("Jobs")
            .Needs(Permission.Train, ModelScope.Route)
            .Audited("job.submit", "model", "model")
            .WithSummary("Run an Open Inference Protocol request in the background")
            .TakesQuery(
                "jobId",
                "A job ID of your choice. Submitting the same ID again returns the existing job."
            )
            .TakesQuery(
                "reference",
                "The model version to use: a number, an alias or 'latest'. Default: the served version."
            )
            .TakesQuery(
                "keepSeconds",
                "How long the result is kept, in seconds.",
                JsonSchemaType.Integer
            )
            .TakesBody(typeof(InferBody))
            .Produces<InferenceJobSnapshot>(StatusCodes.Status202Accepted);
    }

    private static async Task<IResult> SubmitAsync(
        ScoringSubmission submission,
        HttpContext context
    )
    {
        var text = await DocumentText.ReadAsync(context, "job");
        return Accepted(
            context,
            await submission.SubmitAsync(
                text,
                await Submissions.AuthorizeAsync(
                    context,
                    JobId(context) ?? submission.NewId(),
                    ScoringSubmission.GetUses(text)
                ),
                model => Caller.RequireModel(context, model),
                Caller.Name(context),
                context.RequestAborted
            )
        );
    }

    private static async Task<IResult> SubmitRequestAsync(
        string model,
        ScoringSubmission submission,
        HttpContext context
    )
    {
        QueryReading.Name(model, "model");
        RequestBodies.RequireJson(context.Request);
        using var body = await RequestBodies.ReadAsync(
            context,
            context.Options.MaxInferenceBytes,
            nameof(GatewayOptions.MaxInferenceBytes),
            BodyContent.Opaque
        );
        var parsed = InferenceRequestReader.Read(body.Span, new TensorMemory());
        if (parsed.Missing.Count > 0)
            throw RequestException.Invalid(
                "inputs: null values are not supported in a job's request. Provide every value."
            );
        return Accepted(
            context,
            await submission.SubmitAsync(
                model,
                QueryReading.Text(context.Request, "reference") ?? "",
                parsed.Request,
                await Submissions.AuthorizeAsync(
                    context,
                    JobId(context) ?? submission.NewId(),
                    [ResourceUse.Read(ResourceKind.Model, model)]
                ),
                QueryReading.KeepFor(context.Request),
                Caller.Name(context),
                context.RequestAborted
            )
        );
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync<InferenceJobPhase>(
            catalog,
            CatalogKinds.InferenceJob,
            Caller.Visible(context, ResourceKind.Task),
            context
        );

    private static async Task<InferenceJobSnapshot> GetAsync(string id, HttpContext context)
    {
        var seen = QueryReading.OptionalInteger(context.Request, "seen", 0, int.MaxValue);
        var job = await FindAsync(id, context);
        return seen is { } revision
            ? await context
                .Grain<IInferenceJobGrain>(id)
                .WaitAsync(revision, context.RequestAborted)
                ?? job
            : job;
    }

    private static async Task<InferenceJobSnapshot> CancelAsync(string id, HttpContext context)
    {
        await FindAsync(id, context);
        return await context.Grain<IInferenceJobGrain>(id).CancelAsync(context.RequestAborted);
    }

    private static async Task ResultAsync(string id, ILocalArtifacts artifacts, HttpContext context)
    {
        var job = await FindAsync(id, context);
        if (job.Result is not { } result)
            throw job.Phase is InferenceJobPhase.Succeeded
                ? new NotFoundException(
                    $"Job '{id}' scored a stored dataset, and the result of such a job cannot be downloaded as one file. The result is stored as {(job.ResultDataset is { } dataset ? $"dataset {dataset}" : $"{job.Chunks.Count} parts")}."
                )
                : new ConflictException(
                    $"Job '{id}' has no result{(job.Phase is InferenceJobPhase.Expired ? " any more" : "")}. Its status is '{CatalogPages.Status(job.Phase.ToString())}'.{(job.Error is null ? "" : $" Error: {job.Error}")}"
                );
        using var file = await artifacts.AcquireAsync(result, context.RequestAborted);
        var tensors = TensorFile.Read(
            await File.ReadAllBytesAsync(file.Path, context.RequestAborted)
        );
        await InferenceResponder.SendAsync(
            context,
            new InferenceResponse
            {
                Model = job.Spec.Model.Name,
                Version = job.Spec.Model.Version,
                Outputs = tensors,
            },
            new ParsedInferenceRequest(
                new InferenceRequest { Id = id, Inputs = [] },
                [],
                [],
                context
                    .Request.Headers.Accept.ToString()
                    .Contains(InferenceResponder.OctetStream, StringComparison.OrdinalIgnoreCase)
            ),
            []
        );
    }

    private static async Task<IResult> PartAsync(
        string id,
        int part,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        var job = await FindAsync(id, context);
        if (job.Spec is { Dataset: { } scored, Keep.Count: > 0 })
            await DataAccess.RequireCopyAsync(context, scored.Name);

        var chunks = job.Chunks.Where(chunk => chunk.Artifact is not null).ToList();
        if (job.Spec.Dataset is null || part < 0 || part >= chunks.Count)
            throw new NotFoundException(
                $"Job '{id}' has no result part {part}. The job's result currently has {(job.Spec.Dataset is null ? 0 : chunks.Count)} parts, numbered from 0."
            );
        return await ArtifactDownload.SendAsync(
            chunks[part].Artifact!.Value,
            $"{id}-{part:00000}.parquet",
            artifacts,
            context
        );
    }

    private static string? JobId(HttpContext context) =>
        QueryReading.Text(context.Request, "jobId") is { } id ? QueryReading.Name(id, "job") : null;

    private static IResult Accepted(HttpContext context, InferenceJobSnapshot job)
    {
        context.Response.Headers.Location = $"/api/v1/jobs/{job.Id}";
        return JsonResults.Of(job, StatusCodes.Status202Accepted);
    }

    /// <summary>Returns a job whose model the caller may use.</summary>
    public static async Task<InferenceJobSnapshot> FindAsync(string id, HttpContext context)
    {
        QueryReading.Name(id, "job");
        var job = await context.Grain<IInferenceJobGrain>(id).GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Job '{id}' was not found.");
        Caller.RequireModel(context, job.Spec.Model.Name);
        // The permission to predict covers responses to requests, but no stored rows.
        if (job.Spec.Dataset is not null)
            Caller.Require(context, Permission.Read, ResourceKind.Task, id);

        return job;
    }
}
