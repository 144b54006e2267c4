using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Training;

namespace OrleansMl.Gateway.Training;

/// <summary>Endpoints to submit, list, get, watch, cancel, resume and compare training runs.</summary>
internal static class RunEndpoints
{
    private const int DefaultPoints = 1000;
    private const int MaxPoints = 10_000;
    private const int MaxCompared = 50;
    private static readonly string[] Series =
    [
        "step",
        "train",
        "validation",
        "cross_validation",
        "test",
    ];
    private static readonly string[] Splits = ["train", "validation", "cross_validation", "test"];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var runs = routes
            .MapGroup("/api/v1/runs")
            .InArea("Runs")
            .Needs(OperationAccess.ReadRun)
            .On(ResourceKind.Task, "id");
        runs.MapPost("/", SubmitAsync)
            .Needs(OperationAccess.SubmitRun)
            .ChecksProject()
            .Audited("run.submit", "run")
            .WithSummary("Submit a training run")
            .TakesQuery(
                "runId",
                "A run ID of your choice. If you repeat the request with the same ID, you get the existing run."
            )
            .TakesPriority()
            .TakesQuery(
                "reuse",
                "Whether to return an earlier run with the same configuration and data instead of starting a new one; default false.",
                JsonSchemaType.Boolean
            )
            .TakesQuery(
                "sanity",
                "Whether to start with a sanity check, which fails the run if the model cannot fit a handful of rows; default false.",
                JsonSchemaType.Boolean
            )
            .Accepts<string>("application/json", DocumentText.AllTypes)
            .Produces<TrainingRunSnapshot>(StatusCodes.Status202Accepted);
        runs.MapPost("/check", CheckAsync)
            .ChecksProject()
            .WithSummary("Preview a training configuration without training")
            .Accepts<string>("application/json", DocumentText.AllTypes);
        runs.MapPost("/template", (Delegate)TemplateAsync)
            .Needs(Permission.Read)
            .ChecksProject()
            .WithSummary("Generate a training configuration for a dataset and its targets")
            .Accepts<RunTemplateRequest>("application/json")
            .Produces<string>(StatusCodes.Status200OK, DocumentText.AllTypes[0]);
        runs.MapGet("/", ListAsync)
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject()
            .WithSummary("List runs, newest first")
            .TakesPage()
            .TakesQuery("status", "Only runs in this phase.", isList: true);
        runs.MapGet("/compare", (Delegate)CompareAsync)
            .ChecksProject()
            .WithSummary("Compare runs on the same split of the same dataset version")
            .WithName("compareRuns")
            .TakesQuery("ids", "The runs, 2 to 50.", isList: true, isRequired: true)
            .TakesQuery("split", "train, validation or test; default test.");
        runs.MapGet("/{id}", FindAsync).WithSummary("Show a run");
        runs.MapGet("/{id}/metrics", MetricsAsync)
            .WithSummary("List a run's metric points by step")
            .TakesQuery(
                "series",
                "The metric series to return: 'step', 'train', 'validation' or 'test'; default: all."
            )
            .TakesQuery(
                "limit",
                "Maximum number of metric points to return; default 1,000.",
                JsonSchemaType.Integer
            );
        runs.MapGet("/{id}/tensorboard", ExportAsync)
            .WithSummary(
                "Download a run's curves, histograms and graph as a TensorBoard event file"
            )
            .WithName("exportRunToTensorBoard")
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream");
        runs.MapGet("/{id}/events", EventsAsync)
            .WithSummary("Follow a run as Server-Sent Events")
            .WithName("followRun")
            .TakesHeader("Last-Event-ID", "The position from which an interrupted stream resumes.")
            .Produces<TrainingEvent>(StatusCodes.Status200OK, "text/event-stream");
        runs.MapPost("/{id}/cancel", CancelAsync)
            .Needs(OperationAccess.ControlRun)
            .Audited("run.cancel", "run", "id")
            .WithSummary("Cancel a run")
            .TakesNoBody();
        runs.MapPost("/{id}/promote", PromoteAsync)
            .Needs(OperationAccess.ControlRun)
            .Audited("run.promote", "run", "id")
            .WithSummary(
                "Promote the version of a run with a row_class, unless it is clearly worse. Repeat the request while its state is 'running'"
            )
            .WithName("promoteRun")
            .TakesQuery(
                "checkOnly",
                "Whether to stop before the alias moves; default false.",
                JsonSchemaType.Boolean
            )
            .TakesQuery(
                "always",
                "Whether to skip the comparison; default false.",
                JsonSchemaType.Boolean
            )
            .TakesNoBody();
        runs.MapPost("/{id}/resume", ResumeAsync)
            .Needs(OperationAccess.ControlRun)
            .Audited("run.resume", "run", "id")
            .WithSummary("Resume a failed or cancelled run from its latest checkpoint")
            .TakesNoBody();
    }

    private static async Task<IResult> SubmitAsync(RunSubmission submission, HttpContext context)
    {
        var (yaml, runId) = await ReadAsync(context);
        if (runId is not null)
            QueryReading.Name(runId, "training run");
        // Without an ID, the submission generates one in the same project.
        var qualified = await Submissions.AuthorizeAsync(
            context,
            runId ?? "run",
            RunSubmission.GetUses(yaml)
        );
        var run = await submission.SubmitAsync(
            yaml,
            runId is null ? null : qualified,
            Caller.Name(context),
            new RunSubmitOptions
            {
                Priority = QueryReading.Priority(context.Request),
                Reuse = QueryReading.Flag(context.Request, "reuse"),
                Sanity = QueryReading.Flag(context.Request, "sanity"),
            },
            model => Caller.RequireModel(context, model),
            context.RequestAborted
        );
        AuditTrail.AddDetail(
            context,
            $"model {run.Spec.Model}, data {run.Spec.Dataset}",
            $"run/{run.Id}"
        );
        context.Response.Headers.Location = $"/api/v1/runs/{run.Id}";
        return JsonResults.Of(run, StatusCodes.Status202Accepted);
    }

    private static async Task<RunCheck> CheckAsync(RunSubmission submission, HttpContext context)
    {
        var (yaml, _) = await ReadAsync(context);
        await Submissions.AuthorizeAsync(context, "check", RunSubmission.GetUses(yaml));
        return await submission.CheckAsync(
            yaml,
            model => Caller.RequireModel(context, model),
            context.RequestAborted
        );
    }

    private static async Task<IResult> TemplateAsync(HttpContext context)
    {
        var templateRequest = await RequestBodies.ReadJsonAsync<RunTemplateRequest>(context);
        await DataAccess.RequireDatasetAsync(context, templateRequest.Dataset ?? "");
        return Results.Text(
            await RunTemplates.WriteAsync(context, templateRequest),
            DocumentText.AllTypes[0],
            Encoding.UTF8
        );
    }

    private static async Task<(string Yaml, string? RunId)> ReadAsync(HttpContext context)
    {
        var runId = QueryReading.Text(context.Request, "runId");
        var contentType = context.Request.ContentType;
        if (RequestBodies.IsJson(contentType))
        {
            var request = await RequestBodies.ReadJsonAsync<SubmitRunRequest>(context);
            if (runId is not null && request.RunId is not null && runId != request.RunId)
                throw RequestException.Invalid(
                    $"runId is '{runId}' in the URL but '{request.RunId}' in the body."
                );
            return (request.Config, runId ?? request.RunId);
        }
        if (
            !MediaTypeHeaderValue.TryParse(contentType, out var type)
            || !DocumentText.AllTypes.Contains(
                type.MediaType.Value,
                StringComparer.OrdinalIgnoreCase
            )
        )
            throw RequestException.UnsupportedMediaType(
                contentType,
                "application/yaml or application/json"
            );
        return (await DocumentText.ReadAsync(context, "configuration"), runId);
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync<TrainingRunPhase>(
            catalog,
            CatalogKinds.TrainingRun,
            Caller.Visible(context, ResourceKind.Task),
            context
        );

    private static async Task<IReadOnlyList<MetricPoint>> MetricsAsync(
        string id,
        ITrainingMetricsStore metrics,
        HttpContext context
    )
    {
        var series = QueryReading.Text(context.Request, "series");
        if (series is not null && !Series.Contains(series))
            throw RequestException.Invalid(
                $"series: expected one of {string.Join(", ", Series)}, got '{series}'."
            );
        var limit = QueryReading.Integer(context.Request, "limit", DefaultPoints, 1, MaxPoints);
        var run = await FindAsync(id, context);
        return await metrics.ReadAsync(run.Id, series, limit, context.RequestAborted);
    }

    private static async Task<IResult> ExportAsync(
        string id,
        ITrainingMetricsStore metrics,
        IArtifactStore artifacts,
        HttpContext context
    ) =>
        await RunExport.ToTensorBoardAsync(
            await FindAsync(id, context),
            metrics,
            artifacts,
            context.RequestAborted
        );

    private static async Task EventsAsync(string id, RunEvents events, HttpContext context)
    {
        var run = await FindAsync(id, context);
        await events.WriteAsync(context, run.Id);
    }

    private static async Task<TrainingRunSnapshot> CancelAsync(string id, HttpContext context)
    {
        var run = await FindAsync(id, context);
        return await context
            .Grain<ITrainingRunGrain>(run.Id.Value)
            .CancelAsync(context.RequestAborted);
    }

    private static async Task<TrainingRunSnapshot> ResumeAsync(string id, HttpContext context)
    {
        var run = await FindAsync(id, context);
        return await context
            .Grain<ITrainingRunGrain>(run.Id.Value)
            .ResumeAsync(context.RequestAborted);
    }

    private static async Task<RunPromotion> PromoteAsync(string id, HttpContext context)
    {
        var run = await FindAsync(id, context);
        return await context
            .Grain<ITrainingGrain>(run.Id.Value)
            .PromoteAsync(
                QueryReading.Flag(context.Request, "checkOnly"),
                QueryReading.Flag(context.Request, "always"),
                context.RequestAborted
            );
    }

    private static async Task<RunComparison> CompareAsync(HttpContext context)
    {
        string[] ids =
        [
            .. context
                .Request.Query["ids"]
                .OfType<string>()
                .SelectMany(text =>
                    text.Split(
                        ',',
                        StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
                    )
                )
                .Distinct(),
        ];
        if (ids.Length is < 2 or > MaxCompared)
            throw RequestException.Invalid(
                $"ids: expected 2 to {MaxCompared} different runs, got {ids.Length}."
            );
        var split = QueryReading.Text(context.Request, "split") ?? "test";
        if (!Splits.Contains(split))
            throw RequestException.Invalid(
                $"split: expected one of {string.Join(", ", Splits)}, got '{split}'."
            );
        foreach (var id in ids)
            Caller.Require(context, ResourceKind.Task, id);

        var runs = await Task.WhenAll(ids.Select(id => FindAsync(id, context)));
        return RunComparer.Compare(runs, split);
    }

    private static async Task<TrainingRunSnapshot> FindAsync(string id, HttpContext context)
    {
        QueryReading.Name(id, "training run");
        var run = await context.Grain<ITrainingRunGrain>(id).GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Training run '{id}' was not found.");
        Caller.RequireModel(context, run.Spec.Model);
        return run;
    }
}
