using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Security;

namespace OrleansMl.Gateway.Security;

/// <summary>API keys: create, list, rotate, revoke.</summary>
internal static class KeyEndpoints
{
    private const double DefaultGraceSeconds = 86_400;
    private const double MaxGraceSeconds = 30 * 86_400;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var keys = routes
            .MapGroup("/api/v1/keys")
            .InArea("Trust")
            .Needs(OperationAccess.ManageKeys)
            .ChecksProject();
        keys.MapGet("/", (Delegate)ListAsync)
            .FiltersByProject()
            .WithSummary("List API keys, oldest first, without their secrets");
        keys.MapPost("/", (Delegate)CreateAsync)
            .Audited("key.create", "key")
            .WithSummary("Create an API key; its secret is shown only once")
            .Accepts<ApiKeyRequest>("application/json")
            .Produces<ApiKeyResponse>(StatusCodes.Status201Created);
        keys.MapPost("/{id}/rotate", RotateAsync)
            .Audited("key.rotate", "key", "id")
            .WithSummary("Rotate an API key's secret; the old one stays valid for a grace period")
            .Accepts<ApiKeyRotationRequest>("application/json");
        keys.MapDelete("/{id}", RevokeAsync)
            .Audited("key.revoke", "key", "id")
            .WithSummary("Revoke an API key in the whole cluster")
            .TakesCommandId();
    }

    /// <summary>Lists the keys that the caller may manage.</summary>
    public static async Task<IReadOnlyList<ApiKeySnapshot>> ListAsync(HttpContext context)
    {
        var caller = Caller.Of(context).Grant;
        var ring = await Ring(context).GetAsync(context.RequestAborted);
        return
        [
            .. ring
                .Keys.Select(key => key.Key)
                .Where(key => AccessPolicy.MayManage(caller, AccessGrant.Of(key))),
        ];
    }

    /// <summary>Finds a key that the caller may manage.</summary>
    /// <exception cref="NotFoundException">There is no such key, or it has a role outside the caller's projects.</exception>
    public static async Task<ApiKeySnapshot> FindAsync(string id, HttpContext context) =>
        (await ListAsync(context)).FirstOrDefault(key => key.Id == id)
        ?? throw new NotFoundException($"API key '{id}' was not found.");

    private static void RequireMayCreate(ApiKeyRequest request, HttpContext context)
    {
        var caller = Caller.Of(context).Grant;
        if (caller.HasEverywhere(Permission.Administer))
            return;

        if (request.Roles?.Contains(AccessRole.Admin) == true || request.Limits is not null)
            throw RequestException.InsufficientScope(
                $"'{caller.Name}' is not allowed to create a cluster administrator's key or to set a key's limits. To create a key for a project administrator, use the role PROJECT:admin."
            );
        if (request.Roles is { Count: > 0 })
            Caller.RequireProject(context, ProjectSnapshot.DefaultName);
        foreach (var project in request.ProjectRoles?.Keys ?? [])
            Caller.RequireProject(context, project);

        // Names are unique in the cluster and identify callers in the audit log, so each project has its own.
        var projects = context.RequestServices.GetRequiredService<IProjects>();
        if (!caller.Has(Permission.Administer, projects.OwnerOf(request.Name)))
            throw RequestException.InsufficientScope(
                $"'{caller.Name}' is not allowed to create a key named '{request.Name}'. The name must start with the prefix of a project that you administer: use '{projects.Qualify(caller.ProjectsWith(Permission.Administer).First(), request.Name)}'."
            );
    }

    private static async Task<IResult> CreateAsync(HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<ApiKeyRequest>(context);
        return JsonResults.Of(await CreateKeyAsync(request, context), StatusCodes.Status201Created);
    }

    /// <summary>Creates a key if the caller may grant its roles, and notes it in the audit log.</summary>
    public static async Task<ApiKeyResponse> CreateKeyAsync(
        ApiKeyRequest request,
        HttpContext context
    )
    {
        RequireMayCreate(request, context);
        if (context.RequestServices.GetRequiredService<ConfiguredKeys>().IsReserved(request.Name))
            throw new ConflictException(
                $"The name '{request.Name}' is reserved for a key of the configuration ({SecurityOptions.Section}:{nameof(SecurityOptions.ApiKeys)}) or for callers without a key. Choose another name."
            );

        var id = ApiKeyText.NewId();
        var secret = ApiKeyText.NewKey(id);
        var made = await Ring(context)
            .CreateAsync(
                new ApiKeyChange
                {
                    CommandId = CommandIds.Take(request.CommandId),
                    Id = id,
                    Digest = ApiKeyText.Digest(secret),
                    Name = request.Name,
                    Roles = request.Roles ?? [],
                    ProjectRoles = request.ProjectRoles,
                    Models = request.Models ?? ["*"],
                    ExpiresAt = request.ExpiresAt,
                    Limits = request.Limits,
                    By = Caller.Name(context),
                },
                context.RequestAborted
            );
        AuditTrail.AddDetail(
            context,
            $"'{made.Key.Name}', roles {string.Join(' ', RoleText.Of(made.Key))}, models {string.Join(' ', made.Key.Models)}, expires {made.Key.ExpiresAt?.ToString("O") ?? "never"}",
            $"key/{made.Key.Id}"
        );
        context.Response.Headers.CacheControl = "no-store";
        var ring = context.RequestServices.GetRequiredService<IOptions<KeyRingOptions>>();
        return CreateResponse(made, secret, ring.Value);
    }

    private static async Task<ApiKeyResponse> RotateAsync(
        string id,
        IOptions<KeyRingOptions> ring,
        HttpContext context
    )
    {
        QueryReading.Name(id, "key");
        var request = await RequestBodies.ReadJsonAsync<ApiKeyRotationRequest>(context);
        var grace = request.GraceSeconds ?? DefaultGraceSeconds;
        if (grace is not (>= 0 and <= MaxGraceSeconds))
            throw RequestException.Invalid(
                $"graceSeconds: expected 0 to {MaxGraceSeconds}, got {grace}."
            );
        await FindAsync(id, context);

        var secret = ApiKeyText.NewKey(id);
        var rotated = await Ring(context)
            .RotateAsync(
                new ApiKeyChange
                {
                    CommandId = CommandIds.Take(request.CommandId),
                    Id = id,
                    Digest = ApiKeyText.Digest(secret),
                    Grace = TimeSpan.FromSeconds(grace),
                    By = Caller.Name(context),
                },
                context.RequestAborted
            );
        AuditTrail.AddDetail(
            context,
            $"'{rotated.Key.Name}', old until {rotated.Key.PreviousUntil:O}"
        );
        context.Response.Headers.CacheControl = "no-store";
        return CreateResponse(rotated, secret, ring.Value);
    }

    /// <summary>Revokes a key that the caller may manage, and notes it in the audit log.</summary>
    public static async Task<ApiKeyResponse> RevokeAsync(
        string id,
        IOptions<KeyRingOptions> ring,
        HttpContext context
    )
    {
        QueryReading.Name(id, "key");
        await FindAsync(id, context);

        var revoked = await Ring(context)
            .RevokeAsync(
                new ApiKeyChange
                {
                    CommandId = CommandIds.Take(QueryReading.Text(context.Request, "commandId")),
                    Id = id,
                    By = Caller.Name(context),
                },
                context.RequestAborted
            );
        AuditTrail.AddDetail(
            context,
            $"'{revoked.Key.Name}', confirmed by {string.Join(' ', revoked.Confirmed)}, not yet by {(revoked.Unconfirmed.Count == 0 ? "none" : string.Join(' ', revoked.Unconfirmed))}"
        );
        return CreateResponse(revoked, secret: null, ring.Value);
    }

    /// <summary>Builds the response to a key change. The secret is returned only this once.</summary>
    public static ApiKeyResponse CreateResponse(
        ApiKeyOutcome outcome,
        string? secret,
        KeyRingOptions ring
    ) =>
        new()
        {
            Key = outcome.Key,
            // On a repeated command, the secret generated here is not the stored key's.
            Secret = outcome.Repeated ? null : secret,
            Confirmed = outcome.Confirmed,
            Unconfirmed = outcome.Unconfirmed,
            WithinSeconds = outcome.Unconfirmed.Count == 0 ? 0 : ring.StaleSeconds,
        };

    public static IApiKeyRingGrain Ring(HttpContext context) =>
        context.Grain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);
}
