using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Limits;
using OrleansMl.Services.Security;

namespace OrleansMl.Gateway.Limits;

/// <summary>Endpoints for API key limits and for key and model usage.</summary>
internal static class LimitEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapPut("/api/v1/keys/{id}/limits", SetAsync)
            .Needs(Permission.Administer, ModelScope.All)
            .ClusterWide()
            .Audited("key.limit", "key", "id")
            .InArea("Trust")
            .WithSummary("Replace a key's cluster-wide rate limits and quotas")
            .Accepts<KeyLimitRequest>("application/json");
        routes
            .MapGet("/api/v1/keys/{id}/usage", OfKeyAsync)
            .Needs(Permission.Administer, ModelScope.All)
            .ChecksProject()
            .InArea("Trust")
            .WithSummary(
                "Show a key's usage today and this month, its limits and its remaining quota"
            );
        routes
            .MapGet("/api/v1/usage", (Delegate)OfCallerAsync)
            .Needs(Permission.Read | Permission.Predict)
            .FiltersByProject()
            .InArea("Trust")
            .WithSummary("Show the usage, limits and remaining quota of the caller's key");
        routes
            .MapGet("/api/v1/models/{model}/usage", OfModelAsync)
            .Needs(Permission.Read, ModelScope.Route)
            .OwnerOnly()
            .InArea("Models")
            .WithSummary(
                "Show a model's usage across all callers, if its serving policy sets limits"
            );
    }

    private static async Task<ApiKeyResponse> SetAsync(
        string id,
        IOptions<KeyRingOptions> ring,
        HttpContext context
    )
    {
        QueryReading.Name(id, "key");
        var request = await RequestBodies.ReadJsonAsync<KeyLimitRequest>(context);
        LimitPolicyChecks.Require(request.Limits);
        var changed = await KeyEndpoints
            .Ring(context)
            .LimitAsync(
                new ApiKeyChange
                {
                    CommandId = CommandIds.Take(request.CommandId),
                    Id = id,
                    Limits = request.Limits,
                    By = Caller.Name(context),
                },
                context.RequestAborted
            );
        AuditTrail.AddDetail(
            context,
            $"'{changed.Key.Name}', limits {System.Text.Json.JsonSerializer.Serialize(changed.Key.Limits, ContractsJson.Options)}"
        );
        return KeyEndpoints.CreateResponse(changed, secret: null, ring.Value);
    }

    private static async Task<UsageResponse> OfKeyAsync(
        string id,
        LimitRegistry registry,
        HttpContext context
    )
    {
        QueryReading.Name(id, "key");
        return await UsageOfAsync(await KeyEndpoints.FindAsync(id, context), registry, context);
    }

    /// <summary>Returns the usage and the limits of a key that the caller may manage.</summary>
    public static Task<UsageResponse> UsageOfAsync(
        ApiKeySnapshot key,
        LimitRegistry registry,
        HttpContext context
    ) =>
        UsageAsync(
            key.Id,
            $"key/{key.Id}",
            key.Limits ?? registry.Default,
            key.Limits is null && registry.Default is not null,
            context
        );

    private static Task<UsageResponse> OfCallerAsync(HttpContext context) =>
        Caller.Of(context).Limits is { } limits
            ? UsageAsync(
                Caller.Of(context).KeyId ?? Caller.Name(context),
                limits.Name,
                limits.Policy,
                isDefault: Caller.Of(context).KeyId is null,
                context
            )
            : throw new NotFoundException(
                $"The caller '{Caller.Name(context)}' has no limits, so its usage is not tracked."
            );

    private static async Task<UsageResponse> OfModelAsync(string model, HttpContext context)
    {
        QueryReading.Name(model, "model");
        var policy = await context
            .Grain<IModelServingGrain>(model)
            .GetAsync(context.RequestAborted);
        return await UsageAsync(
            model,
            $"model/{model}",
            policy.Policy.Limits,
            isDefault: false,
            context
        );
    }

    private static async Task<UsageResponse> UsageAsync(
        string subject,
        string grain,
        LimitPolicy? limits,
        bool isDefault,
        HttpContext context
    )
    {
        var ledger = await context.Grain<ILimitGrain>(grain).GetUsageAsync(context.RequestAborted);
        return new UsageResponse
        {
            Subject = subject,
            Limits = limits,
            IsDefault = isDefault,
            Day = ledger.Day,
            Today = ledger.Today,
            Month = ledger.Month,
            ReservedRequests = ledger.Holdings.Sum(held => held.Requests),
            ReservedRows = ledger.Holdings.Sum(held => held.Rows),
            Remaining = UsageLedgers.GetRemainingQuota(ledger, limits ?? new LimitPolicy()),
        };
    }
}
