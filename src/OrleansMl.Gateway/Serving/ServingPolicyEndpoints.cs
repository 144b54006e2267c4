using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Gateway.Serving;

internal static class ServingPolicyEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .InArea("Serving")
            .Needs(Permission.Read, ModelScope.Route)
            .OwnerOnly();
        models.MapGet("/{model}/serving", GetAsync).WithSummary("Get the model's serving policy");
        models
            .MapPut("/{model}/serving", SetAsync)
            .Needs(OperationAccess.SetServingPolicy)
            .Audited("model.serving.set", "model", "model")
            .WithSummary("Replace the model's serving policy")
            .Accepts<ServingPolicyRequest>("application/json");
        models
            .MapPatch("/{model}/serving", PatchAsync)
            .Needs(OperationAccess.SetServingPolicy)
            .Audited("model.serving.set", "model", "model")
            .WithSummary("Replace some sections of the model's serving policy, and keep the others")
            .Accepts<ServingPolicyPatch>("application/json");
    }

    private static async Task<ServingPolicySnapshot> GetAsync(string model, HttpContext context)
    {
        var serving = await context.OfModelAsync<IModelServingGrain>(model);
        return await serving.GetAsync(context.RequestAborted);
    }

    private static async Task<ServingPolicySnapshot> SetAsync(
        string model,
        ModelRoutes modelRoutes,
        VersionWarmUp warmUp,
        HttpContext context
    )
    {
        QueryReading.Name(model, "model");
        return await StoreAsync(
            model,
            await RequestBodies.ReadJsonAsync<ServingPolicyRequest>(context),
            modelRoutes,
            warmUp,
            context
        );
    }

    private static async Task<ServingPolicySnapshot> PatchAsync(
        string model,
        ModelRoutes modelRoutes,
        VersionWarmUp warmUp,
        HttpContext context
    )
    {
        var patch = await RequestBodies.ReadJsonAsync<ServingPolicyPatch>(context);
        var current = await GetAsync(model, context);
        var request = new ServingPolicyRequest
        {
            Policy = ServingPolicySections.Replace(
                current.Policy,
                patch.Policy
                    ?? throw RequestException.Invalid("policy: expected an object, got null.")
            ),
            // A concurrent change of another section must not be undone.
            Expected = patch.Expected ?? current.Revision,
            CommandId = patch.CommandId,
            Force =
                patch.Force
                || !patch.Policy.Keys.Contains("traffic", StringComparer.OrdinalIgnoreCase),
        };
        return await StoreAsync(model, request, modelRoutes, warmUp, context);
    }

    private static async Task<ServingPolicySnapshot> StoreAsync(
        string model,
        ServingPolicyRequest request,
        ModelRoutes modelRoutes,
        VersionWarmUp warmUp,
        HttpContext context
    )
    {
        if (!request.Force && request.Policy?.Traffic is { } traffic)
            await WarmAsync(model, traffic, warmUp, context.RequestAborted);
        var grain = context.Grain<IModelServingGrain>(model);
        var before = await grain.GetAsync(context.RequestAborted);
        await Submissions.RequireScopeAsync(
            context,
            ResourceUses
                .Of(model, request.Policy?.Watch)
                .Except(ResourceUses.Of(model, before.Policy.Watch))
        );

        var set = await grain.SetAsync(
            new ServingPolicyChange
            {
                CommandId = CommandIds.Take(request.CommandId),
                Policy = request.Policy
                    ?? throw RequestException.Invalid("policy: expected an object, got null."),
                Expected = request.Expected,
                By = Caller.Name(context),
            },
            context.RequestAborted
        );
        AuditTrail.AddDetail(
            context,
            ServingPolicyChanges.Describe(before.Revision, before.Policy, set)
        );
        modelRoutes.Invalidate(model);
        return set;
    }

    // The model grain reports validation errors in the traffic section.
    private static Task WarmAsync(
        string model,
        TrafficPolicy traffic,
        VersionWarmUp warmUp,
        CancellationToken cancellationToken
    ) =>
        TrafficPolicyChecks.Problems(traffic).Any()
            ? Task.CompletedTask
            : warmUp.WarmAsync(model, traffic, cancellationToken);
}
