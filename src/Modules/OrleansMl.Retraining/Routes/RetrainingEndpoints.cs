using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Retraining.Routes;

/// <summary>Endpoints for a model's continuous training.</summary>
internal static class RetrainingEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var retraining = routes
            .MapGroup("/api/v1/models")
            .InArea("Traffic")
            .Needs(Permission.Read, ModelScope.Route)
            .OwnerOnly();
        retraining
            .MapGet("/{model}/retraining", GetAsync)
            .WithName("getModelRetraining")
            .WithSummary("Show what a model's continuous training did last, and what it waits for");
        retraining
            .MapGet("/{model}/retraining/report", GetReportAsync)
            .WithName("getModelRetrainingReport")
            .WithSummary(
                "Report a period's cycles and held rows, and its loss and cost against the baselines"
            )
            .TakesQuery(
                "since",
                "The period's beginning (ISO 8601); by default, all predictions count."
            )
            .TakesQuery("until", "Its end, which is excluded (ISO 8601); default now.");
        retraining
            .MapPut("/{model}/retraining", StartAsync)
            .Needs(OperationAccess.ControlRetraining)
            .Audited("model.retraining.start", "model", "model")
            .WithName("startModelRetraining")
            .WithSummary("Turn continuous training on, or change its settings")
            .Accepts<RetrainingPolicy>("application/json");
        retraining
            .MapPut("/{model}/retraining/rule", RegisterRuleAsync)
            .Needs(OperationAccess.ControlRetraining)
            .Audited("model.retraining.rule", "model", "model")
            .WithName("registerModelRule")
            .WithSummary("Serve an application's rule until a model beats it")
            .Accepts<RuleRegistration>("application/json");
        retraining
            .MapDelete("/{model}/retraining", StopAsync)
            .Needs(OperationAccess.ControlRetraining)
            .Audited("model.retraining.stop", "model", "model")
            .WithName("stopModelRetraining")
            .WithSummary("Turn continuous training off");
        retraining
            .MapPost("/{model}/retraining/runs", RunAsync)
            .Needs(OperationAccess.ControlRetraining)
            .Audited("model.retraining.run", "model", "model")
            .WithName("retrainModel")
            .WithSummary("Start a cycle of continuous training on all acknowledged outcomes")
            .Accepts<RetrainingRequest>("application/json");
    }

    private static async Task<RetrainingStatus> GetAsync(string model, HttpContext context)
    {
        var grain = await context.OfModelAsync<IModelRetrainingGrain>(model);
        return await grain.GetAsync(context.RequestAborted);
    }

    private static async Task<RetrainingReport> GetReportAsync(string model, HttpContext context)
    {
        var grain = await context.OfModelAsync<IModelRetrainingGrain>(model);
        return await grain.GetReportAsync(
            QueryReading.Time(context.Request, "since") ?? DateTimeOffset.UnixEpoch,
            QueryReading.Time(context.Request, "until"),
            context.RequestAborted
        );
    }

    private static async Task<RetrainingStatus> StartAsync(
        string model,
        ModelRoutes modelRoutes,
        HttpContext context
    )
    {
        var policy = await RequestBodies.ReadJsonAsync<RetrainingPolicy>(context);
        var grain = await context.OfModelAsync<IModelRetrainingGrain>(model);
        var status = await grain.StartAsync(policy, Caller.Name(context), context.RequestAborted);
        modelRoutes.Invalidate(model);
        return status;
    }

    private static async Task<ModelVersionSnapshot> RegisterRuleAsync(
        string model,
        ModelRoutes modelRoutes,
        HttpContext context
    )
    {
        var rule = await RequestBodies.ReadJsonAsync<RuleRegistration>(context);
        var version = await context
            .Grain<IModelRetrainingGrain>(model)
            .RegisterRuleAsync(rule, Caller.Name(context), context.RequestAborted);
        modelRoutes.Invalidate(model);
        return version;
    }

    private static async Task<RetrainingStatus> StopAsync(string model, HttpContext context)
    {
        var grain = await context.OfModelAsync<IModelRetrainingGrain>(model);
        return await grain.StopAsync(Caller.Name(context), context.RequestAborted);
    }

    private static async Task<RetrainingStatus> RunAsync(string model, HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<RetrainingRequest>(context);
        var grain = await context.OfModelAsync<IModelRetrainingGrain>(model);
        return await grain.RunAsync(request, context.RequestAborted);
    }
}
