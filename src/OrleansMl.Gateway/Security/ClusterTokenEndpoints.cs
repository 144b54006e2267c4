using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Security;

namespace OrleansMl.Gateway.Security;

/// <summary>Tokens for Orleans clients, and the rotation of the key that signs them.</summary>
internal static class ClusterTokenEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var tokens = routes.MapGroup("/api/v1/cluster-tokens").InArea("Trust");
        // Not audited: nothing changes, and apps request tokens every few minutes, which would flood the log.
        tokens
            .MapPost("/", IssueAsync)
            .Needs(RolePermissions.All)
            .FiltersByProject()
            .NotAudited()
            .WithSummary("Issue a token with which an Orleans client calls grains")
            .Accepts<ClusterTokenRequest>("application/json")
            .Produces<ClusterTokenResponse>(StatusCodes.Status201Created);
        tokens
            .MapPost("/key/rotate", RotateAsync)
            .Needs(Permission.Administer)
            .ClusterWide()
            .Audited("cluster.key.rotate", "cluster-key")
            .WithSummary("Replace the key that signs tokens of Orleans clients")
            .TakesNoBody();
    }

    private static async Task<IResult> IssueAsync(
        ClusterTokens tokens,
        ClusterKeyRing keys,
        ClusterKeyRotation rotation,
        IProjects projects,
        IOptions<ClusterTokenOptions> options,
        IOptions<ClusterOptions> cluster,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<ClusterTokenRequest>(context);
        var caller = Caller.Of(context);
        if (caller.Task is not null)
            throw RequestException.Forbidden(
                "A task's token cannot be exchanged for a cluster token, because the cluster token could stay valid after the task ends."
            );

        var lifetime = request.LifetimeSeconds ?? options.Value.LifetimeSeconds;
        if (
            !(lifetime >= ClusterTokens.MinLifetimeSeconds)
            || lifetime > options.Value.LifetimeSeconds
        )
            throw RequestException.Invalid(
                $"lifetimeSeconds: expected {ClusterTokens.MinLifetimeSeconds} to {options.Value.LifetimeSeconds}, got {lifetime}."
            );
        var grant = TokenGrants.Narrow(caller.Grant, request, projects);

        if (!keys.IsLoaded)
            await rotation.RefreshAsync(context.RequestAborted);
        var (token, claims) = tokens.Issue(
            new ClusterTokenClaims
            {
                Cluster = cluster.Value.ClusterId,
                Key = "",
                Subject = caller.Id,
                OtherIdentities = caller.Grant.OtherIdentities,
                ApiKey = caller.KeyId,
                ApiKeyDigest = caller.KeyDigest,
                Permissions = RolePermissions.WithoutImplied(grant.Unqualified),
                Projects =
                    grant.Projects.Count > 0
                        ? RolePermissions.WithoutImplied(grant.Projects)
                        : null,
                Models = Models(request.Models, caller),
                IssuedMs = 0,
                ExpiresMs = 0,
            },
            TimeSpan.FromSeconds(lifetime),
            caller.Until
        );
        context.Response.Headers.CacheControl = "no-store";
        return JsonResults.Of(
            new ClusterTokenResponse
            {
                Token = token,
                Subject = claims.Subject,
                Permissions = grant.Unqualified.ToString().ToLowerInvariant(),
                Projects = claims.Projects?.Keys.ToDictionary(
                    project => project,
                    project => grant.Projects[project].ToString().ToLowerInvariant()
                ),
                Models = claims.Models,
                ExpiresAt = DateTimeOffset.FromUnixTimeMilliseconds(claims.ExpiresMs),
                ExpiresInSeconds = (claims.ExpiresMs - claims.IssuedMs) / 1000.0,
            },
            StatusCodes.Status201Created
        );
    }

    private static async Task<ClusterKeyResponse> RotateAsync(
        ClusterKeyRotation rotation,
        HttpContext context
    )
    {
        var made = await rotation.RotateAsync(context.RequestAborted);
        AuditTrail.AddDetail(
            context,
            $"new key {made.Id}, signs from {made.SignsFrom:O}",
            $"cluster-key/{made.Id}"
        );
        return made;
    }

    private static IReadOnlyList<string> Models(IReadOnlyList<string>? models, Caller caller)
    {
        if (models is null)
            return caller.Models.Patterns;
        var problems = ModelPatterns.Problems(models).ToList();
        if (problems.Count > 0)
            throw RequestException.Invalid(string.Join(' ', problems));
        return models.FirstOrDefault(model => !caller.Models.Include(model)) is { } beyond
            ? throw caller.DenyModel(beyond)
            : models;
    }
}
