using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Gateway.Serving;

/// <summary>Endpoints for traffic statistics, version comparisons, canaries and feedback.</summary>
internal static class TrafficEndpoints
{
    private const double DefaultConfidence = 0.95;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .InArea("Traffic")
            .Needs(Permission.Read, ModelScope.Route)
            .OwnerOnly();
        models
            .MapGet("/{model}/traffic", GetAsync)
            .WithSummary(
                "Show a model's traffic: statistics by version, shadows, the canary and past decisions"
            );
        models
            .MapGet("/{model}/traffic/comparison", CompareAsync)
            .WithSummary("Compare two versions with significance tests")
            .TakesQuery(
                "baseline",
                "The baseline version number. In a canary rollout, the default is the stable version. Otherwise, the default is the oldest version in the experiment.",
                JsonSchemaType.Integer
            )
            .TakesQuery(
                "candidate",
                "The candidate version number. In a canary rollout, the default is the version being rolled out. Otherwise, the default is the newest version in the experiment.",
                JsonSchemaType.Integer
            )
            .TakesQuery(
                "experiment",
                "The number of the current experiment or of one of the last 10 that ended. Default: the current experiment, or the last one that ended if traffic is no longer divided between versions.",
                JsonSchemaType.Integer
            )
            .TakesQuery(
                "confidence",
                "Confidence level of the significance tests, from 0.5 to 0.9999.",
                JsonSchemaType.Number
            );
        models
            .MapPost("/{model}/traffic/canary", CommandAsync)
            .Needs(OperationAccess.ControlCanary)
            .Audited("model.canary", "model", "model")
            .WithSummary("Advance, promote or roll back a model's canary")
            .WithName("changeModelCanary")
            .Accepts<CanaryActionRequest>("application/json");
        models
            .MapPost("/{model}/feedback", FeedbackAsync)
            .Needs(Permission.Predict, ModelScope.Route)
            .WithSummary("Report the actual outcomes of predictions, once per prediction ID")
            .WithName("sendModelFeedback")
            .Accepts<FeedbackRequest>("application/json");
    }

    private static async Task<TrafficSnapshot> GetAsync(string model, HttpContext context)
    {
        var traffic = await context.OfModelAsync<IModelTrafficGrain>(model);
        return await traffic.GetAsync(context.RequestAborted);
    }

    private static async Task<VersionComparison> CompareAsync(string model, HttpContext context)
    {
        var confidence = DefaultConfidence;
        if (
            QueryReading.Text(context.Request, "confidence") is { } text
            && !double.TryParse(text, CultureInfo.InvariantCulture, out confidence)
        )
            throw RequestException.Invalid(
                $"confidence: expected a number from 0.5 to 0.9999, got '{text}'."
            );
        var grain = await context.OfModelAsync<IModelTrafficGrain>(model);
        var baseline = QueryReading.OptionalInteger(context.Request, "baseline", 1, int.MaxValue);
        var candidate = QueryReading.OptionalInteger(context.Request, "candidate", 1, int.MaxValue);
        var aborted = context.RequestAborted;
        return
            QueryReading.OptionalInteger(context.Request, "experiment", 1, int.MaxValue)
                is { } experiment
            ? await grain.CompareExperimentAsync(
                experiment,
                baseline,
                candidate,
                confidence,
                aborted
            )
            : await grain.CompareAsync(baseline, candidate, confidence, aborted);
    }

    private static async Task<TrafficSnapshot> CommandAsync(
        string model,
        ModelRoutes modelRoutes,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<CanaryActionRequest>(context);
        var grain = await context.OfModelAsync<IModelTrafficGrain>(model);
        var moved = await grain.CommandAsync(
            new CanaryCommand
            {
                CommandId = CommandIds.Take(request.CommandId),
                Action = request.Action,
                Expected = request.Expected,
                ExpectedExperiment = request.ExpectedExperiment,
                ExpectedStep = request.ExpectedStep,
                Reason = request.Reason ?? "",
                By = Caller.Name(context),
            },
            context.RequestAborted
        );
        AuditTrail.AddDetail(context, $"{request.Action}: {request.Reason}");
        modelRoutes.Invalidate(model);
        return moved;
    }

    private static async Task<FeedbackResult> FeedbackAsync(
        string model,
        OutcomeAccess access,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<FeedbackRequest>(context);
        var outcomes = request.Outcomes
            ?? throw RequestException.Invalid("outcomes: expected an array, got null.");
        var caller = Caller.Of(context).Grant;
        if (
            await access.FindDenialAsync(caller, model, outcomes, context.RequestAborted) is
            { } denial
        )
            throw RequestException.InsufficientScope(denial);

        var grain = await context.OfModelAsync<IModelTrafficGrain>(model);
        return await grain.FeedbackAsync(outcomes, context.RequestAborted);
    }
}
