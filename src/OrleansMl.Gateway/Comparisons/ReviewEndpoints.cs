using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Comparisons;

/// <summary>Endpoints to propose versions for production and review the proposals.</summary>
internal static class ReviewEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes.MapGroup("/api/v1/models/{model}").InArea("Models");
        models
            .MapPut("/review", SetAsync)
            .Needs(Permission.Administer, ModelScope.Route)
            .Audited("model.review", "model", "model")
            .WithSummary("Set whether a model's versions need approval, and by whom")
            .Accepts<ReviewRules>("application/json");
        models
            .MapPost("/versions/{reference}/propose", ProposeAsync)
            .Needs(Permission.Train, ModelScope.Route)
            .Audited("model.propose", "model", "model")
            .WithSummary("Propose a version for the alias champion")
            .Accepts<ProposalRequest>("application/json");
        models
            .MapPost("/versions/{reference}/approve", ApproveAsync)
            .Needs(OperationAccess.PromoteModel)
            .Audited("model.approve", "model", "model")
            .WithSummary("Approve a proposed version, and point the alias champion at it")
            .Accepts<ProposalRequest>("application/json");
        models
            .MapPost("/versions/{reference}/decline", DeclineAsync)
            .Needs(OperationAccess.PromoteModel)
            .Audited("model.decline", "model", "model")
            .WithSummary("Decline a proposed version")
            .Accepts<ProposalRequest>("application/json");
    }

    private static async Task<ModelSnapshot> SetAsync(string model, HttpContext context) =>
        await Grain(model, context)
            .SetReviewAsync(
                await RequestBodies.ReadJsonAsync<ReviewRules>(context),
                Caller.Name(context),
                context.RequestAborted
            );

    private static async Task<ModelSnapshot> ProposeAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<ProposalRequest>(context);
        return await Grain(model, context)
            .ProposeAsync(
                await NumberAsync(model, reference, context),
                request.Reason ?? "",
                Caller.Name(context),
                context.RequestAborted
            );
    }

    private static async Task<ModelSnapshot> ApproveAsync(
        string model,
        string reference,
        ModelReviews reviews,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<ProposalRequest>(context);
        var version = await NumberAsync(model, reference, context);
        var approved = await reviews.ApproveAsync(
            new(model, version),
            request,
            Caller.Name(context),
            context.RequestAborted
        );
        var change = new ModelChange(model, version, PromotionPolicy.ChampionAlias);
        return approved.StageOf(version) is VersionStage.Production
            ? approved with
            {
                Effects = await context.FindEffectsAsync(change),
            }
            : approved;
    }

    private static async Task<ModelSnapshot> DeclineAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<ProposalRequest>(context);
        return await Grain(model, context)
            .DecideAsync(
                await NumberAsync(model, reference, context),
                isApproved: false,
                request.Reason ?? "",
                Caller.Name(context),
                context.RequestAborted
            );
    }

    private static async Task<int> NumberAsync(string model, string reference, HttpContext context)
    {
        var snapshot = await Grain(model, context).GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
        var version = VersionReferences.NumberOf(snapshot, reference);
        // The audited path may only say "latest".
        AuditTrail.AddDetail(context, $"version {version}");
        return snapshot.HasVersion(version)
            ? version
            : throw new NotFoundException(snapshot.ExplainNotServable(version));
    }

    private static IModelGrain Grain(string model, HttpContext context) =>
        context.Grain<IModelGrain>(QueryReading.Name(model, "model"));
}
